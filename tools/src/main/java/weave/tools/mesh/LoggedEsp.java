package weave.tools.mesh;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import weave.core.fastdp.EspException;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.EspPath;

/** Has the keys that a kernel encrypts by written down, and leaves the rest to that kernel. */
public final class LoggedEsp implements EspKernel {
    private final EspKernel kernel;
    private final KeyLog log;

    public LoggedEsp(EspKernel kernel, KeyLog log) {
        this.kernel = kernel;
        this.log = log;
    }

    @Override
    public String trouble() {
        return kernel.trouble();
    }

    @Override
    public boolean carriesIpv6() {
        return kernel.carriesIpv6();
    }

    @Override
    public boolean lacksRules(EspPath path) {
        return kernel.lacksRules(path);
    }

    @Override
    public int receive(EspPath path, byte[] key) throws EspException {
        int spi = kernel.receive(path, key);
        log.esp(
                NetUtil.toAddressString(path.remoteIp()),
                NetUtil.toAddressString(path.localIp()),
                spi,
                key);
        return spi;
    }

    @Override
    public long arrived(EspPath path, int spi) throws EspException {
        return kernel.arrived(path, spi);
    }

    @Override
    public void stopReceiving(EspPath path, int spi) {
        kernel.stopReceiving(path, spi);
    }

    @Override
    public void send(EspPath path, int spi, byte[] key) throws EspException {
        kernel.send(path, spi, key);
        log.esp(
                NetUtil.toAddressString(path.localIp()),
                NetUtil.toAddressString(path.remoteIp()),
                spi,
                key);
    }

    @Override
    public void stopSending(EspPath path, int spi) {
        kernel.stopSending(path, spi);
    }

    @Override
    public void close(EspPath path) {
        kernel.close(path);
    }

    @Override
    public List<EspPath> adopt(InetAddress remoteIp, int udpPort) {
        return kernel.adopt(remoteIp, udpPort);
    }

    @Override
    public void dropPredecessors() {
        kernel.dropPredecessors();
    }

    @Override
    public void dropPredecessor(InetAddress remoteIp) {
        kernel.dropPredecessor(remoteIp);
    }

    @Override
    public void look() {
        kernel.look();
    }

    @Override
    public void close() {
        kernel.close();
    }
}
