import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import scala.Option;
import synod.it.thirdparty.TestControl;

/** Two brokers of Apache Kafka with a replicated topic. They lose the leader of the ensemble, and then their controller. */
public final class KafkaTour {
    private static final String TOPIC = "tour";

    /** @param arguments the connect string, and the port of each broker */
    public static void main(String[] arguments) {
        TestControl.run(() -> run(arguments[0], "127.0.0.1:" + arguments[1], "127.0.0.1:" + arguments[2]));
    }

    private static void run(String servers, String first, String second) throws Exception {
        // The first broker becomes the controller.
        KafkaServer controller = broker(1, servers, first);
        KafkaServer other = broker(2, servers, second);
        Map<String, Object> client = Map.of("bootstrap.servers", second);
        Admin admin = Admin.create(client);
        TestControl.await("two brokers", () -> admin.describeCluster().nodes().get().size() == 2);
        admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2))))).all().get();
        KafkaProducer<String, String> producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
        producer.send(new ProducerRecord<>(TOPIC, "before")).get();
        TestControl.done("a replicated topic");

        TestControl.killLeader();
        admin.createTopics(List.of(new NewTopic("later", 1, (short) 2))).all().get();
        producer.send(new ProducerRecord<>(TOPIC, "between")).get();
        TestControl.check("the controller has stayed", controller.kafkaController().isActive());
        TestControl.done("a new topic after the loss of the leader");

        controller.shutdown();
        TestControl.await("the next controller", () -> other.kafkaController().isActive());
        producer.send(new ProducerRecord<>(TOPIC, "after")).get();
        TestControl.check("the messages", List.of("before", "between", "after"), read(client, 3));
        TestControl.done("all messages at the next controller");
    }

    private static KafkaServer broker(int id, String servers, String address) {
        Properties settings = new Properties();
        settings.put("broker.id", Integer.toString(id));
        settings.put("zookeeper.connect", servers + "/kafka");
        settings.put("listeners", "PLAINTEXT://" + address);
        settings.put("log.dirs", "broker-" + id);
        settings.put("log.cleaner.enable", "false");
        KafkaServer broker = new KafkaServer(KafkaConfig.fromProps(settings), Time.SYSTEM, Option.empty(), false);
        broker.startup();
        return broker;
    }

    private static List<String> read(Map<String, Object> client, int count) throws Exception {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
        List<TopicPartition> partitions = List.of(new TopicPartition(TOPIC, 0));
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        List<String> values = new ArrayList<>();
        TestControl.await("all messages", () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(message -> values.add(message.value()));
            return values.size() >= count;
        });
        return values;
    }
}
