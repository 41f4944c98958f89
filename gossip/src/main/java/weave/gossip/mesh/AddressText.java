package weave.gossip.mesh;

import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Reads and writes addresses in the mesh's form: {@code 10.0.0.2:6783}, {@code [fd00::2]:6783}. */
public final class AddressText {
    private static final int PORT_MAX = 65_535;

    private AddressText() {}

    /** An address without a name look-up; {@code null} if the text is not a literal one. */
    public static InetAddress literal(String text) {
        boolean digitsOrColons =
                text.matches("[0-9.]+") || text.matches("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
        if (!digitsOrColons) {
            return null;
        }
        if (text.indexOf(':') < 0 && !text.matches("\\d{1,3}(\\.\\d{1,3}){3}")) {
            return null;
        }
        try {
            return InetAddress.ofLiteral(text);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** {@code ip:port} of a literal address; {@code null} if it is anything else. */
    public static InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return null;
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        InetAddress address = literal(host);
        int port = port(text.substring(colon + 1));
        return address == null || port <= 0 ? null : new InetSocketAddress(address, port);
    }

    /** The host of {@code ip:port}; the text itself if it is anything else. */
    public static String hostOf(String text) {
        InetSocketAddress parsed = parse(text);
        return parsed == null ? text : of(parsed.getAddress());
    }

    /** Removes the brackets around an IPv6 address without a port; any other text is unchanged. */
    public static String withoutBrackets(String text) {
        boolean isBracketed = text.startsWith("[") && text.endsWith("]") && text.contains(":");
        return isBracketed ? text.substring(1, text.length() - 1) : text;
    }

    /** 0 to 65535; -1 if it is no port. */
    static int port(String text) {
        if (!text.matches("[0-9]{1,5}")) {
            return -1;
        }
        int port = Integer.parseInt(text);
        return port > PORT_MAX ? -1 : port;
    }

    public static String of(InetSocketAddress address) {
        return of(address.getAddress(), address.getPort());
    }

    public static String of(InetAddress address, int port) {
        String host = of(address);
        return address instanceof Inet6Address ? "[" + host + "]:" + port : host + ":" + port;
    }

    public static String of(InetAddress address) {
        return NetUtil.toAddressString(address);
    }

    static String of(byte[] address) {
        return NetUtil.bytesToIpAddress(address);
    }

    /** Whether {@code ip:port} has an IPv6 address. */
    public static boolean isIpv6(String text) {
        return text.startsWith("[");
    }
}
