package synod.multipaxos;

/** The parts that a replica of the log has in every role. */
record LogParts(
        PaxosSettings settings,
        MembershipIndex members,
        IdentityStore identityStore,
        OwnDisk disk,
        Acceptor acceptor,
        Learner learner,
        FailureDetector detector,
        VotingStatus votingStatus,
        PrepareHandler prepareHandler,
        FollowerVotes followerVotes,
        Follower follower) {
    static LogParts of(PaxosSettings settings, Restored restored, ReplayedRecords restart, Hosting hosting, long now) {
        MembershipIndex members = restart.members();
        TickRandom random = restart.random();
        IdentityStore identityStore = new IdentityStore(restart.identity(), restart.written());
        EarlyVotes earlyVotes = new EarlyVotes(members.self(), settings, restored.records());
        earlyVotes.onBoot(hosting.boot());
        Acceptor acceptor =
                new Acceptor(settings, restart.log(), earlyVotes, restart.promised(), now + settings.leaseNanos());
        OwnDisk disk = new OwnDisk(settings);
        Learner learner = new Learner(
                members,
                settings,
                random,
                acceptor,
                disk,
                restored.snapshotSlot(),
                restart.forgotten(),
                restored.snapshotMembership());
        if (hosting.readsJournal()) {
            learner.memory().relyOnJournal();
        }
        FailureDetector detector = new FailureDetector(settings, random, members.rank(), now);
        VotingStatus votingStatus = new VotingStatus(
                members, settings, random, identityStore, acceptor, learner, restored, hosting.founding());
        PrepareHandler prepareHandler =
                new PrepareHandler(members, settings, disk, acceptor, learner, identityStore, votingStatus, detector);
        long unloadedUpTo = Math.max(restart.forgotten(), hosting.leftOutUpTo());
        FollowerVotes followerVotes = new FollowerVotes(
                members,
                acceptor,
                learner,
                identityStore,
                votingStatus,
                TickRandom.mixed(restored.coin()) | 1,
                unloadedUpTo);
        Follower follower = new Follower(
                members, settings, acceptor, learner, identityStore, votingStatus, prepareHandler, followerVotes);
        return new LogParts(
                settings,
                members,
                identityStore,
                disk,
                acceptor,
                learner,
                detector,
                votingStatus,
                prepareHandler,
                followerVotes,
                follower);
    }
}
