package dev.sluice.kafka;

import java.io.DataInputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Opens connections, sends one request on each, prints a line, and holds them until stdin closes.
 * Arguments: PORT COUNT BYTES [tls]
 */
final class ConnectionHolder {
    private ConnectionHolder() {}

    public static void main(String[] arguments) throws Exception {
        SocketFactory sockets = arguments.length > 3 ? trusting() : SocketFactory.getDefault();
        byte[] question = HexFormat.of().parseHex(arguments[2]);
        List<Socket> held = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            Socket socket = sockets.createSocket("localhost", Integer.parseInt(arguments[0]));
            socket.getOutputStream().write(question);
            DataInputStream answer = new DataInputStream(socket.getInputStream());
            answer.readFully(new byte[answer.readInt()]);
            held.add(socket);
        }
        System.out.println(held.size());
        System.in.read();
    }

    private static SocketFactory trusting() throws Exception {
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, new TrustManager[] {new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        }}, null);
        return context.getSocketFactory();
    }
}
