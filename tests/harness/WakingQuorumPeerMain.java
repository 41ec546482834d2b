// WakingQuorumPeerMain.java -- runs a ZooKeeper server, and wakes its commit processor once a second.

import java.util.Timer;
import java.util.TimerTask;
import org.apache.zookeeper.server.quorum.CommitProcessor;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * ZooKeeper 3.8.0 can leave a request in its queue until the next one arrives (ZOOKEEPER-4537). Client libraries
 * recover with their next ping, but the client of the tests sends none.
 */
public final class WakingQuorumPeerMain {
    private static final long INTERVAL_MS = 1000;

    private WakingQuorumPeerMain() {
    }

    private static void wakeCommitProcessors() {
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        Thread.enumerate(threads);
        for (Thread thread : threads) {
            if (thread instanceof CommitProcessor) {
                synchronized (thread) {
                    thread.notifyAll();
                }
            }
        }
    }

    /** Takes the arguments of QuorumPeerMain. */
    public static void main(String[] arguments) {
        new Timer(true).schedule(new TimerTask() {
            @Override
            public void run() {
                wakeCommitProcessors();
            }
        }, INTERVAL_MS, INTERVAL_MS);
        QuorumPeerMain.main(arguments);
    }
}
