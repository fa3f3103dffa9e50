import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes records with the Java client 0.8.2 to 0.10. The argument is the bootstrap address.
 *
 * <p>The input line "producer CODEC ACKS" starts a producer. Each "TOPIC PARTITION TIMESTAMP KEY VALUE"
 * after it is a record, with the key and the value as "-" for null, or as "=" and base64. The output
 * has each record's offset or error.
 */
public class OldProducer {
    public static void main(String[] arguments) throws Exception {
        List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            String[] fields = line.split(" ");
            if (fields[0].equals("producer")) {
                report(sent);
                producers.add(producer(arguments[0], fields[1], fields[2]));
            } else {
                sent.add(producers.get(producers.size() - 1).send(record(fields)));
            }
        }
        report(sent);
        producers.forEach(KafkaProducer::close);
    }

    static KafkaProducer<byte[], byte[]> producer(String bootstrap, String codec, String acks) {
        Properties config = new Properties();
        config.put("bootstrap.servers", bootstrap);
        config.put("compression.type", codec);
        config.put("acks", acks);
        config.put("linger.ms", "20");
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @SuppressWarnings("unchecked")
    static ProducerRecord<byte[], byte[]> record(String[] fields) throws Exception {
        Integer partition = Integer.valueOf(fields[1]);
        try {
            return ProducerRecord.class.getConstructor(String.class, Integer.class, Long.class, Object.class, Object.class)
                .newInstance(fields[0], partition, Long.valueOf(fields[2]), bytes(fields[3]), bytes(fields[4]));
        } catch (NoSuchMethodException timestampsCameWith010) {
            return new ProducerRecord<>(fields[0], partition, bytes(fields[3]), bytes(fields[4]));
        }
    }

    static byte[] bytes(String field) {
        return field.equals("-") ? null : Base64.getDecoder().decode(field.substring(1));
    }

    static void report(List<Future<RecordMetadata>> sent) throws InterruptedException {
        for (Future<RecordMetadata> each : sent) {
            try {
                System.out.println(each.get().offset());
            } catch (ExecutionException e) {
                System.out.println(e.getCause().getClass().getSimpleName());
            }
        }
        sent.clear();
    }
}
