# Runs the command of "synod lock" for bin/synod. Java cannot create a process group, forward signals, or pass on
# descriptors and arbitrary bytes. This file uses only modules of perl-base, which every Debian system has.
#
# This process has two children, each in its own process group:
#   the job     waits for a grant, and then becomes the command
#   the holder  is Java. It holds the lock, and stops the job if the lock is lost
# Either the holder or this process can be paused while the job runs, so each of them enforces the lease.
# The class synod.cli.locks.LauncherJob describes the two pipes between them.
use strict;
use Config;
use Fcntl qw(F_SETFD);
use List::Util qw(max min);
use POSIX qw(:signal_h :sys_wait_h);

my $LOST = 4;
my $NOT_STARTED = 127;

# All times are in seconds. This is the shortest one between two questions for the lease.
my $MIN_PAUSE = 0.02;
# Perl can miss a signal that arrives just before a wait, so no wait is longer.
my $MAX_WAIT = 1;
# A holder that has not answered for this time will not release the lock either.
my $MAX_SILENCE = 2;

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

# This process keeps the reading ends open, because it would forward its own SIGPIPE to the job.
pipe(my $from_holder, my $to_launcher) && pipe(my $from_launcher, my $to_holder) && pipe(my $grants, my $to_job)
    or fail($NOT_STARTED, "cannot create a pipe: $!");

# Both sides create the group, because either can run first.
sub start_group {
    my ($body) = @_;
    my $pid = fork // fail($NOT_STARTED, "cannot start a process: $!");
    POSIX::setpgid($pid, 0);
    $body->() if $pid == 0;
    return $pid;
}

sub become_command {
    close $_ for $from_holder, $to_launcher, $from_launcher, $to_holder, $to_job;
    sigprocmask(SIG_SETMASK, $first_mask);
    my $grant = '';
    until ($grant =~ /\0\0/) {
        sysread($grants, $grant, 4096, length $grant) or POSIX::_exit($LOST);
    }
    close $grants;
    my ($count, @variables) = split /\0/, $grant;
    change_environment(@repairs, @variables);
    my @command = @words[-$count .. -1];
    exec { $command[0] } @command or fail($NOT_STARTED, "cannot start $command[0]: $!");
}

sub become_holder {
    my ($launcher_pid, $job) = @_;
    # A service manager sends its signal to all processes. The lock must stay until the job has ended.
    $SIG{$_} = 'IGNORE' for qw(HUP INT TERM USR1 TSTP TTOU);
    sigprocmask(SIG_SETMASK, $first_mask);
    fcntl($_, F_SETFD, 0) for $from_launcher, $to_launcher;
    $ENV{SYNOD_LOCK_LAUNCHER} = join ' ', $launcher_pid, $job, fileno $from_launcher, fileno $to_launcher;
    # A name must mean the same lock under cron as in a terminal.
    $ENV{LC_ALL} = 'C.UTF-8';
    exec { '/bin/sh' } 'sh', $launcher, @words or fail($NOT_STARTED, "cannot start $launcher: $!");
}

my $own_pid = $$;
my $job = start_group(\&become_command);
my $holder = start_group(sub { become_holder($own_pid, $job) });
close $to_launcher;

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

# Perl-base has no other monotonic clock. It has steps of 10 ms.
sub now { (POSIX::times())[0] / POSIX::sysconf(POSIX::_SC_CLK_TCK()) }

my ($job_status, $holder_status, $has_signal);
# The message that the job needs to start, and the time between SIGTERM and SIGKILL. With --keep-running, there is no such time.
my ($grant, $grace, $has_started, $keeps_running);
# The job must stop at $deadline. $asked is the time of the question that the holder has not answered yet.
my ($deadline, $asked, $next_question);
my ($is_lost, $is_killed, $is_continue_due, $is_detached);
# The descendants of the command that had left its group when the lock was lost.
my @others;

# The job gets the terminal only when it needs it. Until then, the other commands of a pipeline keep it.
sub on_job_stopped {
    my ($name) = @_;
    if ($name =~ /^TT/ && POSIX::tcgetpgrp($terminal) == getpgrp) {
        POSIX::tcsetpgrp($terminal, $job);
        $is_continue_due = 1;
    } elsif ($name ne 'STOP') {
        # The caller's shell must see that its job has stopped. The holder keeps the lock meanwhile.
        signal_self($name, take_terminal_back());
        # Without a shell that could continue this process, the system has discarded the signal.
        $is_continue_due = 1 if $name eq 'TSTP';
    }
}

sub on_signal {
    my ($name) = @_;
    $has_signal = 1;
    return if defined $job_status || $name eq 'CHLD';
    if ($name eq 'CONT') {
        $is_continue_due = 1;
    } else {
        kill $name, $FOR_GROUP{$name} ? -$job : $job;
    }
}

sub has_group { kill(0, -$job) || $! == POSIX::EPERM() }

# Returns true if this process has nothing left to stop.
sub is_over { $is_killed || defined $job_status && !has_group() && !($is_lost && kill 0, @others) }

# Programs such as timeout give their children another group.
sub descendants_outside_group {
    my (%children, %group);
    opendir my $processes, '/proc' or return;
    for my $pid (grep { /^\d+$/ } readdir $processes) {
        open my $file, '<', "/proc/$pid/stat" or next;
        # The name in brackets is followed by the state, the parent and the group.
        my ($parent, $group) = join('', <$file>) =~ /.*\) \S (\d+) (\d+)/s or next;
        push @{ $children{$parent} }, $pid;
        $group{$pid} = $group;
    }
    my @tree = defined $job_status ? () : $job;
    for (my $i = 0; $i < @tree; $i++) {
        push @tree, @{ delete $children{ $tree[$i] } // [] };
    }
    return grep { ($group{$_} // $job) != $job } @tree;
}

sub on_message {
    my ($kind, @fields) = @_;
    if ($kind eq 'grant') {
        my $millis = shift @fields;
        ($keeps_running, $grace, $next_question) = $millis eq 'never' ? 1 : (0, $millis / 1000, now());
        $grant = join "\0", @fields, "\0";
    } elsif ($kind eq 'lease') {
        # The holder can be paused at any point of its answer, so the time counts from the question.
        my $left = $fields[0] / 1000;
        $deadline = max($deadline // (), $asked + $left);
        $next_question = $asked + max($MIN_PAUSE, $left / 20);
        undef $asked;
    } elsif ($kind eq 'stopping') {
        @others = descendants_outside_group() unless $is_lost;
        $is_lost = 1;
    } elsif ($kind eq 'detached') {
        $is_detached = 1;
    }
}

my $input = '';

# Handles the messages of the holder. Waits for one, or for a signal, for at most this time.
sub read_holder {
    my ($seconds) = @_;
    my $ready = '';
    vec($ready, fileno $from_holder, 1) = 1 if $from_holder;
    sigprocmask(SIG_SETMASK, $first_mask);
    my $count = select($ready, undef, undef, $has_signal ? 0 : $seconds);
    sigprocmask(SIG_BLOCK, $all);
    $has_signal = 0;
    return if $count <= 0;
    sysread($from_holder, $input, 65536, length $input) or undef $from_holder;
    on_message(split /\0/, $1) while $input =~ s/^(.*?)\0\0//s;
}

# Before this time, a missing answer is no reason to stop the job.
my $excused_until = 0;

# Starts, continues and stops the job as the lease permits. All messages up to this time must have been read.
sub enforce_lease {
    my ($now) = @_;
    if (defined $next_question && !defined $asked && $now >= $next_question) {
        $asked = now();
        syswrite $to_holder, "lease\n";
    }
    my $has_lease = !$is_lost && defined $deadline && now() < $deadline;
    if (defined $grant && !$has_started && ($has_lease || $keeps_running)) {
        $has_started = 1;
        syswrite $to_job, $grant;
    }
    if ($is_continue_due && ($has_lease || $keeps_running || !$has_started)) {
        $is_continue_due = 0;
        kill 'CONT', -$job;
    }
    return if !$has_started || $keeps_running || $now < max($deadline, $excused_until) || is_over();
    if (!$is_lost) {
        $is_lost = 1;
        @others = descendants_outside_group();
        kill 'TERM', -$job, @others;
    }
    if ($now >= $deadline + $grace) {
        $is_killed = 1;
        kill 'KILL', -$job, @others, descendants_outside_group();
    }
}

sub on_holder_ended {
    my $was_killed = WIFSIGNALED($holder_status);
    if ($was_killed && $keeps_running) {
        print STDERR "synod: the process that holds the lock was killed; the command continues\n";
        $holder_status = 0;
        return;
    }
    kill 'KILL', -$job, @others, $has_started ? descendants_outside_group() : ();
    print STDERR "synod: the process that holds the lock was killed: stopping the command\n" if $was_killed;
    waitpid $job, 0;
    take_terminal_back();
    exit($was_killed ? $LOST : WEXITSTATUS($holder_status));
}

sub reap_children {
    while ((my $pid = waitpid(-1, WNOHANG | WUNTRACED)) > 0) {
        my $status = ${^CHILD_ERROR_NATIVE};
        if (WIFSTOPPED($status)) {
            on_job_stopped($names[WSTOPSIG($status)]) if $pid == $job;
        } elsif ($pid == $job) {
            $job_status = $status;
        } elsif ($pid == $holder) {
            $holder_status = $status;
            on_holder_ended() unless defined $job_status;
        }
    }
}

# The time at which the next turn should end.
my $due = now();

# Waits for the next event, and handles it. Returns a time up to which all messages are read.
sub turn {
    read_holder(max(0, $due - now()));
    my $now = now();
    # After its own pause, as with Ctrl-Z, this process knows only an old lease. The holder may well have renewed it.
    $excused_until = $now + min($MAX_WAIT, ($now - $due) / 10) if $now - $due > 0.1;
    read_holder(0);
    reap_children();
    enforce_lease($now);
    my @times = ($excused_until, defined $deadline ? ($deadline, $deadline + $grace) : ());
    $due = min($now + $MAX_WAIT, (grep { $_ > $now } @times), defined $asked ? () : $next_question // ());
    return $now;
}

# The caller continues, so a child enforces the lease for the remaining processes of the job.
sub detach {
    my $pid = fork // fail($LOST, "cannot start a process: $!: stopping the command");
    POSIX::setpgid($pid, 0);
    return if $pid != 0;
    # The caller may read these streams to their end.
    POSIX::close($_) for 0 .. 2;
    turn() while $from_holder && !is_over();
    POSIX::_exit(0);
}

# Waits until the holder has released the lock, or keeps it for the remaining processes of the job.
sub await_holder {
    # The holder may not know that the job is being stopped, and must not release the lock before that is done.
    turn() while $is_lost && !is_over() && !defined $holder_status;
    syswrite $to_holder, has_group() && !$is_killed ? "left\n" : "ended\n";
    until (defined $holder_status) {
        if ($is_detached && !$is_lost) {
            detach();
            return 0;
        }
        my $now = turn();
        if (!defined $holder_status && defined $asked && is_over()
            && $now >= max($asked + $MAX_SILENCE, $deadline // 0, $excused_until)) {
            kill 'KILL', $holder;
            return 0;
        }
    }
    return $holder_status;
}

for my $name (@signals, 'CHLD') {
    $SIG{$name} = sub { on_signal($name) };
}
turn() until defined $job_status;

my $had_terminal = take_terminal_back();
$holder_status //= await_holder();
kill 'KILL', @others unless $is_killed;
exit WEXITSTATUS($holder_status) if WIFEXITED($holder_status) && WEXITSTATUS($holder_status) != 0;
fail($LOST, 'the process that holds the lock has not renewed it in time: the command was stopped') if $is_lost;
exit WEXITSTATUS($job_status) if WIFEXITED($job_status);
fail($LOST, 'the process that holds the lock was killed: stopping the command')
    if WIFSIGNALED($holder_status) && WTERMSIG($job_status) == SIGKILL;
# After Ctrl-C, a shell ends its script only if it has got the signal too, and if its child has died of it.
signal_self('INT', $had_terminal) if WTERMSIG($job_status) == SIGINT;
exit 128 + WTERMSIG($job_status);
