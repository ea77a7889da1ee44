package synod.cli.znodes;

import java.io.IOException;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.JsonPart;
import synod.service.zookeeper.tree.Quota;

/** Warns of a quota that the servers accept, but that will not do what its owner probably expects. */
record QuotaWarnings(VerbContext context) {
    private static final String KEY = "enforceQuota";

    void check(QuotaZnodes.Entry entry) throws IOException, InterruptedException {
        Quota limits = entry.limits();
        checkLimits("count", limits.count(), limits.hardCount(), entry.used().count());
        checkLimits("bytes", limits.bytes(), limits.hardBytes(), entry.used().bytes());
        warnIfMissing(context, entry.path(), "quota");
        if (limits.hardCount() >= 0 || limits.hardBytes() >= 0) {
            checkEnforcement();
        }
    }

    /** A mistyped path would leave the real subtree without its limit. */
    static void warnIfMissing(VerbContext context, String path, String limit) throws InterruptedException {
        try {
            context.client().call(Call.exists(path));
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                context.warn(HumanText.inline(path) + " does not exist; the " + limit + " applies when it is created");
            } else if (e.code() != ServerError.NO_AUTH) {
                throw e;
            }
        }
    }

    private void checkLimits(String unit, long soft, long hard, long used) {
        if (hard >= 0 && soft > hard) {
            context.warn("--" + unit + " is above --hard-" + unit + ", so no warning comes before the hard limit");
        }
        if (hard >= 0 && used > hard) {
            context.warn("the subtree is above --hard-" + unit + " already");
        }
    }

    /** ZooKeeper's protocol does not show the setting. The page of the doctor has it, and by default needs no login. */
    private void checkEnforcement() throws IOException, InterruptedException {
        String setting;
        try {
            setting = new JsonPart(AdminLogin.client(context.options(), null).page("/doctor"))
                    .at("facts", "settings")
                    .textOrNull(KEY);
        } catch (AdminException e) {
            setting = null;
        }
        if (setting == null) {
            context.warn("a hard limit refuses writes only if zoo.cfg has " + KEY
                    + "=true. The admin port did not tell this command whether it has");
        } else if (!Boolean.parseBoolean(setting)) {
            context.warn("the hard limit refuses no write, because the server has " + KEY + "=false. Set " + KEY
                    + "=true in zoo.cfg of all servers, and restart them");
        }
    }
}
