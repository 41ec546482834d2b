// Clients.java -- runs a reading and a writing Curator client for each connection string; see clients.py.
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;

public class Clients {
    private static final long RECOVERY_MS = 120_000;

    /** Like the default provider, but without shuffling, so that a client starts at a known server. */
    static final class InOrder implements HostProvider {
        private final List<InetSocketAddress> servers;
        private int next, attempts;

        InOrder(String hosts) {
            servers = new ConnectStringParser(hosts).getServerAddresses();
        }

        public int size() {
            return servers.size();
        }

        public InetSocketAddress next(long spinDelayMs) {
            if (++attempts % size() == 0) {
                LockSupport.parkNanos(spinDelayMs * 1_000_000);
            }
            InetSocketAddress server = servers.get(next++ % size());
            return new InetSocketAddress(server.getHostString(), server.getPort());
        }

        public void onConnected() {
            attempts = 0;
        }

        public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress current) {
            return false;
        }
    }

    static final class Worker extends Thread {
        private final CuratorFramework client;
        private final boolean writes;
        private long longestNs, completed;
        private int disconnects, expirations;

        Worker(String hosts, boolean writes) {
            this.writes = writes;
            client = CuratorFrameworkFactory.builder().connectString(hosts).ensembleTracker(false)
                .retryPolicy(new RetryForever(20))
                .zookeeperFactory((list, timeout, watcher, readOnly) ->
                    new ZooKeeper(list, timeout, watcher, readOnly, new InOrder(list)))
                .build();
            client.getConnectionStateListenable().addListener((unused, state) -> count(state));
            client.start();
            setDaemon(true);
        }

        private synchronized void count(ConnectionState state) {
            disconnects += state == ConnectionState.SUSPENDED ? 1 : 0;
            expirations += state == ConnectionState.LOST ? 1 : 0;
        }

        private synchronized void record(long ns) {
            longestNs = Math.max(longestNs, ns);
            completed++;
            notifyAll();
        }

        synchronized String takeStatistics() throws InterruptedException {
            long deadline = System.currentTimeMillis() + RECOVERY_MS;
            for (long before = completed; completed == before;) {
                long left = deadline - System.currentTimeMillis();
                if (left <= 0) {
                    throw new IllegalStateException("a client did not recover within " + RECOVERY_MS + " ms");
                }
                wait(left);
            }
            String line = longestNs / 1e9 + " " + disconnects + " " + expirations;
            longestNs = disconnects = expirations = 0;
            return line;
        }

        @Override
        public void run() {
            try {
                while (true) {
                    long began = System.nanoTime();
                    if (writes) {
                        client.setData().forPath("/value", new byte[1024]);
                    } else {
                        client.getData().forPath("/value");
                    }
                    record(System.nanoTime() - began);
                    sleep(50);
                }
            } catch (Exception error) {
                error.printStackTrace();
                System.exit(1);
            }
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        List<Worker> workers = new ArrayList<>();
        for (String hosts : arguments) {
            workers.add(new Worker(hosts, false));
            workers.add(new Worker(hosts, true));
        }
        workers.forEach(Thread::start);
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
            for (Worker worker : workers) {
                System.out.println(worker.takeStatistics());
            }
        }
    }
}
