# Runs the command of "synod lock" for bin/synod. Java cannot create a process group, forward signals, or pass on
# descriptors and arbitrary bytes. This file uses only modules of perl-base, which every Debian system has.
#
# This process has two children, each in its own process group:
#   the job     waits for a grant from the holder, and then becomes the command
#   the holder  is Java. It holds the lock, and stops the job if the lock is lost
# The class synod.cli.locks.LauncherJob describes the two pipes between them.
use strict;
use Config;
use Fcntl qw(F_SETFD);
use POSIX qw(:signal_h :sys_wait_h);

my $LOST = 4;
my $NOT_STARTED = 127;

# As with a terminal, all processes of the job get these signals. Only the command gets the others.
my %FOR_GROUP = map { $_ => 1 } qw(HUP INT QUIT TERM TSTP TTIN TTOU CONT WINCH);

# The shell drops variables with names such as a.b, and sets others. Prints the steps that undo this: NAME=VALUE or NAME.
# The standard input has the environment with which the shell has started.
sub print_repairs {
    local $/ = "\0";
    my %first = map { chomp; /^([^=]+)=(.*)$/s } <STDIN>;
    my %names = (%ENV, %first, _ => 1, SHLVL => 1);
    for my $name (keys %names) {
        my $is_same = exists $first{$name} && exists $ENV{$name} && $first{$name} eq $ENV{$name};
        # Bash gives each child its own values of these two.
        next if $is_same && $name ne '_' && $name ne 'SHLVL';
        my $step = exists $first{$name} ? "$name=$first{$name}" : $name;
        print $step =~ s/([%\n])/sprintf('%%%02x', ord $1)/ger, "\n";
    }
}

sub change_environment {
    for (@_) {
        my ($name, $value) = split /=/, $_, 2;
        if (defined $value) { $ENV{$name} = $value } else { delete $ENV{$name} }
    }
}

sub fail {
    my ($code, $message) = @_;
    print STDERR "synod: $message\n";
    POSIX::_exit($code);
}

if ($ARGV[0] eq '--repairs') {
    print_repairs();
    exit 0;
}

my ($launcher, @words) = @ARGV;
my @repairs = map { s/%(..)/chr hex $1/ger } split /\n/, delete $ENV{SYNOD_LOCK_REPAIRS} // '';

# A signal that the caller ignores, as with nohup, stays ignored for the job. Perl ignores FPE only for itself.
my @names = split ' ', $Config{sig_name};
my @signals = grep { !/^(KILL|STOP|CHLD)$/ && ($_ eq 'FPE' || ($SIG{$_} // '') ne 'IGNORE') }
    @names[1 .. $Config{sig_count} - 1];

# Signals wait until the loop at the end can handle them.
my ($all, $first_mask) = (POSIX::SigSet->new, POSIX::SigSet->new);
$all->fillset;
sigprocmask(SIG_BLOCK, $all, $first_mask);

pipe(my $from_holder, my $to_job) && pipe(my $from_launcher, my $to_holder) or fail($NOT_STARTED, "cannot create a pipe: $!");
# Only the holder can tell where the command begins. The job passes the number of its words on.
pipe(my $from_job, my $to_launcher) or fail($NOT_STARTED, "cannot create a pipe: $!");

# Both sides create the group, because either can run first.
sub start_group {
    my ($body) = @_;
    my $pid = fork // fail($NOT_STARTED, "cannot start a process: $!");
    POSIX::setpgid($pid, 0);
    $body->() if $pid == 0;
    return $pid;
}

sub become_command {
    close $_ for $to_job, $from_launcher, $to_holder;
    sigprocmask(SIG_SETMASK, $first_mask);
    my $grant = '';
    until ($grant =~ /\0\0/) {
        sysread($from_holder, $grant, 4096, length $grant) or POSIX::_exit($LOST);
    }
    close $from_holder;
    my ($count, @variables) = split /\0/, $grant;
    syswrite $to_launcher, $count;
    change_environment(@repairs, @variables);
    my @command = @words[-$count .. -1];
    exec { $command[0] } @command or fail($NOT_STARTED, "cannot start $command[0]: $!");
}

sub become_holder {
    my ($launcher_pid, $job) = @_;
    # A service manager sends its signal to all processes. The lock must stay until the job has ended.
    $SIG{$_} = 'IGNORE' for qw(HUP INT TERM USR1 TSTP TTOU);
    sigprocmask(SIG_SETMASK, $first_mask);
    fcntl($_, F_SETFD, 0) for $from_launcher, $to_job;
    $ENV{SYNOD_LOCK_LAUNCHER} = join ' ', $launcher_pid, $job, fileno $from_launcher, fileno $to_job;
    # A name must mean the same lock under cron as in a terminal.
    $ENV{LC_ALL} = 'C.UTF-8';
    exec { '/bin/sh' } 'sh', $launcher, @words or fail($NOT_STARTED, "cannot start $launcher: $!");
}

my $own_pid = $$;
my $job = start_group(\&become_command);
my $holder = start_group(sub { become_holder($own_pid, $job) });
close $from_launcher;

# The descriptor of the controlling terminal; -1 under cron.
my $terminal_file;
my $terminal = open($terminal_file, '<', '/dev/tty') ? fileno $terminal_file : -1;

# Returns true if the job had the terminal.
sub take_terminal_back {
    return POSIX::tcgetpgrp($terminal) == $job && POSIX::tcsetpgrp($terminal, getpgrp);
}

# Lets a signal have its default effect on this process, or on its whole group.
sub signal_self {
    my ($name, $is_for_group) = @_;
    local $SIG{$name} = 'DEFAULT';
    my ($number) = grep { $names[$_] eq $name } 1 .. $#names;
    my $set = POSIX::SigSet->new($number);
    kill $name, $is_for_group ? 0 : $$;
    sigprocmask(SIG_UNBLOCK, $set);
    sigprocmask(SIG_BLOCK, $set);
}

# The job gets the terminal only when it needs it. Until then, the other commands of a pipeline keep it.
sub on_job_stopped {
    my ($name) = @_;
    if ($name =~ /^TT/ && POSIX::tcgetpgrp($terminal) == getpgrp) {
        POSIX::tcsetpgrp($terminal, $job);
        kill 'CONT', -$job;
    } elsif ($name ne 'STOP') {
        # The caller's shell must see that its job has stopped. The holder keeps the lock meanwhile.
        signal_self($name, take_terminal_back());
        # Without a shell that could continue this process, the system has discarded the signal.
        kill 'CONT', -$job if $name eq 'TSTP';
    }
}

my ($job_status, $holder_status);

# Returns true if the command has started, and the option stands before it.
sub keeps_running {
    vec(my $ready = '', fileno $from_job, 1) = 1;
    select($ready, undef, undef, 0) > 0 && sysread($from_job, my $count, 16) or return 0;
    return grep { $_ eq '--keep-running' } @words[0 .. $#words - $count];
}

sub on_holder_ended {
    my $is_killed = WIFSIGNALED($holder_status);
    if ($is_killed && keeps_running()) {
        print STDERR "synod: the process that holds the lock was killed; the command continues\n";
        $holder_status = 0;
        close $to_job;
        return;
    }
    kill 'KILL', -$job;
    print STDERR "synod: the process that holds the lock was killed: stopping the command\n" if $is_killed;
    waitpid $job, 0;
    take_terminal_back();
    exit($is_killed ? $LOST : WEXITSTATUS($holder_status));
}

# Waits until the holder has released the lock, or keeps it for the remaining processes of the job.
sub await_holder {
    syswrite $to_holder, kill(0, -$job) || $! == POSIX::EPERM() ? "left\n" : "ended\n";
    sigprocmask(SIG_SETMASK, $first_mask);
    my $text = '';
    until (waitpid($holder, WNOHANG) == $holder) {
        vec(my $ready = '', fileno $from_holder, 1) = 1;
        sysread($from_holder, $text, 4096, length $text) if select($ready, undef, undef, 0.1) > 0;
        return 0 if $text =~ /detached\n$/;
    }
    return $?;
}

for my $name (@signals) {
    $SIG{$name} = sub { kill $name, $FOR_GROUP{$name} ? -$job : $job unless defined $job_status };
}
$SIG{CHLD} = sub { };
until (defined $job_status) {
    my $pid = waitpid(-1, WNOHANG | WUNTRACED);
    my $status = ${^CHILD_ERROR_NATIVE};
    if ($pid <= 0) {
        sigsuspend($first_mask);
    } elsif (WIFSTOPPED($status)) {
        on_job_stopped($names[WSTOPSIG($status)]) if $pid == $job;
    } elsif ($pid == $job) {
        $job_status = $status;
    } elsif ($pid == $holder) {
        $holder_status = $status;
        on_holder_ended();
    }
}

my $had_terminal = take_terminal_back();
$holder_status //= await_holder();
exit WEXITSTATUS($holder_status) if WIFEXITED($holder_status) && WEXITSTATUS($holder_status) != 0;
exit WEXITSTATUS($job_status) if WIFEXITED($job_status);
fail($LOST, 'the process that holds the lock was killed: stopping the command')
    if WIFSIGNALED($holder_status) && WTERMSIG($job_status) == SIGKILL;
# After Ctrl-C, a shell ends its script only if it has got the signal too, and if its child has died of it.
signal_self('INT', $had_terminal) if WTERMSIG($job_status) == SIGINT;
exit 128 + WTERMSIG($job_status);
