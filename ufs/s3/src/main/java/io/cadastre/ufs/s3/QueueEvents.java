package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;

/**
 * Notifications of buckets, from an SQS queue. The queue itself remembers what was read: a message
 * that is not deleted comes again when it has been hidden for a while. So a position is only the
 * time of the last request, which tells whether messages may have grown too old meanwhile.
 *
 * <p>While the queue has a backlog, one further batch is received as the caller journals the last
 * one. Only {@link #taken} deletes messages, so a batch that is never returned is delivered again.
 */
final class QueueEvents implements StoreEvents {
  private static final Logger LOG = LoggerFactory.getLogger(QueueEvents.class);

  /** As many as SQS gives and takes at once, and as long as it waits. */
  private static final int MESSAGES = 10;

  /** At one time, when there is much to read. */
  private static final int REQUESTS = 8;

  private static final long MAX_WAIT_SECONDS = 20;

  /** Longer than journaling a batch takes. */
  private static final int HIDDEN_SECONDS = 15;

  /** After the first messages others are gathered for so long. */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** For a queue that reports no retention: a restart is not a gap, but a longer outage is. */
  private static final String UNKNOWN_RETENTION_SECONDS = "600";

  private static final int MAX_SHOWN = 100;

  private final QueueOptions queue;
  private final S3Options options;

  /** Enough to receive one batch while another is being deleted. */
  private final RequestThreads threads = new RequestThreads("s3-events", 2 * REQUESTS);

  private final RequestThreads readAhead = new RequestThreads("s3-events-ahead", 1);

  /** Waits for the batch that is being received ahead; null if there is none. */
  private Supplier<Received> ahead;

  private SqsClient client;
  private String endpoint;
  private long keptSeconds;
  private boolean redrives;
  private boolean lacksTimes;
  private volatile boolean closed;

  QueueEvents(QueueOptions queue, S3Options options) {
    this.queue = queue;
    this.options = options;
  }

  @Override
  public String name() {
    return queue.url();
  }

  @Override
  public void check(StoreDeadline deadline) {
    deadline.check();
    request(
        () ->
            client()
                .getQueueAttributes(get ->
                    get.queueUrl(queue.url())
                        .attributeNames(
                            QueueAttributeName.MESSAGE_RETENTION_PERIOD,
                            QueueAttributeName.REDRIVE_POLICY))
                .attributes(),
        attributes -> {
          keptSeconds =
              Long.parseLong(
                  attributes.getOrDefault(
                      QueueAttributeName.MESSAGE_RETENTION_PERIOD, UNKNOWN_RETENTION_SECONDS));
          redrives = !attributes.getOrDefault(QueueAttributeName.REDRIVE_POLICY, "").isEmpty();
        });
  }

  @Override
  public Optional<String> warning() {
    return redrives
        ? Optional.of(
            "the queue moves messages that were received too often to a dead-letter queue, where"
                + " they are never read; remove the redrive policy")
        : Optional.empty();
  }

  private interface Request<T> {
    T send();
  }

  private interface Answer<T> {
    void take(T answer);
  }

  private <T> void request(Request<T> request, Answer<T> answer) {
    try {
      answer.take(request.send());
    } catch (QueueDoesNotExistException e) {
      throw new UfsException(Kind.ABSENT, "There is no queue " + queue.url(), e);
    } catch (SdkException | IllegalStateException e) {
      throw closed
          ? new UfsException(Kind.UNAVAILABLE, "The queue is closed", e)
          : S3Errors.failed(S3Errors.kindOf(e), "read the queue", queue.url(), e);
    }
  }

  private synchronized SqsClient client() {
    if (closed) {
      throw new IllegalStateException("closed");
    }
    if (client == null) {
      endpoint = BucketIdentity.foundEndpoint(options);
      client = S3Clients.queue(options, queue);
    }
    return client;
  }

  /** The messages of one batch. One thread at a time uses it. */
  private static final class Received {
    private final long startMillis = System.currentTimeMillis();
    private final long startNanos = System.nanoTime();
    private final Set<Change> changes = new LinkedHashSet<>();
    private final List<String> receipts = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private long oldestMillis = startMillis;

    /** Whether the queue may have had more messages. */
    private boolean backlog;

    /** The receipt of a message that has become visible again may not delete it. */
    boolean hasHiddenMessages() {
      return !receipts.isEmpty()
          && System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(HIDDEN_SECONDS) / 2;
    }
  }

  @Override
  public Batch next(String position, int most, StoreDeadline deadline) {
    if (keptSeconds == 0) {
      check(deadline);
    }
    Received received =
        receivedAhead().orElseGet(() -> gather(() -> awaitMessages(position, deadline), most));
    if (received.backlog) {
      ahead = readAhead.read(() -> gather(() -> receiveMore(REQUESTS), most));
    }
    long now = received.startMillis;
    long ageSeconds = (now - received.oldestMillis) / 1_000;
    Optional<String> gap = gap(position, now, received.unreadable).or(() -> expiryGap(ageSeconds));
    return new Batch(List.copyOf(received.changes), Long.toString(now), gap, received.receipts);
  }

  @Override
  public boolean hasMore() {
    return ahead != null;
  }

  private Optional<Received> receivedAhead() {
    Optional<Supplier<Received>> pending = Optional.ofNullable(ahead);
    ahead = null;
    return pending.map(Supplier::get).filter(Received::hasHiddenMessages);
  }

  /**
   * A gap is reported without waiting for messages. Otherwise SQS waits at least a second, because
   * it bills each request.
   */
  private List<Message> awaitMessages(String position, StoreDeadline deadline) {
    boolean hasGap = gap(position, System.currentTimeMillis(), List.of()).isPresent();
    return receive(
        hasGap
            ? 0
            : (int) Math.max(1, Math.min(MAX_WAIT_SECONDS, deadline.remainingMillis() / 1_000)));
  }

  private Received gather(Supplier<List<Message>> first, int most) {
    Received received = new Received();
    List<Message> messages = first.get();
    long begun = System.nanoTime();
    while (!messages.isEmpty()) {
      messages.forEach(message -> add(message, received));
      if (received.changes.size() >= most || System.nanoTime() - begun >= GATHER_NANOS) {
        received.backlog = true;
        break;
      }
      messages = receiveMore(messages.size());
    }
    return received;
  }

  private void add(Message message, Received received) {
    received.receipts.add(message.receiptHandle());
    String sent = message.attributes().get(MessageSystemAttributeName.SENT_TIMESTAMP);
    if (sent != null) {
      received.oldestMillis = Math.min(received.oldestMillis, Long.parseLong(sent));
    } else if (!lacksTimes) {
      lacksTimes = true;
      LOG.warn(
          "The queue sends messages without SentTimestamp, so Cadastre cannot tell when a backlog"
              + " nears the queue's retention. Set a sync interval for its mount");
    }
    try {
      Notification.read(message.body()).stream()
          // An object at the top whose key is no path shows nowhere.
          .filter(told -> !told.path().isEmpty())
          .forEach(
              told -> received.changes.add(told.in(BucketIdentity.realm(endpoint, told.bucket()))));
    } catch (IllegalArgumentException e) {
      received.unreadable.add(e.getMessage() + ": " + shortened(message.body()));
    }
  }

  /** A queue does not deliver its oldest messages first, so half of the retention is too close. */
  private Optional<String> expiryGap(long ageSeconds) {
    return ageSeconds > keptSeconds / 2
        ? Optional.of(
            "a message waited for %d s and the queue keeps messages for %d s, so others may have expired"
                .formatted(ageSeconds, keptSeconds))
        : Optional.empty();
  }

  /** What else is there, by more requests the more there was. */
  private List<Message> receiveMore(int before) {
    Callable<List<Message>> request = () -> receive(0);
    return threads.all(Collections.nCopies(Math.min(before, REQUESTS), request)).stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<Message> receive(int waitSeconds) {
    List<Message> messages = new ArrayList<>();
    request(
        () ->
            client()
                .receiveMessage(receive ->
                    receive
                        .queueUrl(queue.url())
                        .maxNumberOfMessages(MESSAGES)
                        .messageSystemAttributeNames(MessageSystemAttributeName.SENT_TIMESTAMP)
                        .visibilityTimeout(HIDDEN_SECONDS)
                        .waitTimeSeconds(waitSeconds)),
        answer -> messages.addAll(answer.messages()));
    return messages;
  }

  private Optional<String> gap(String position, long now, List<String> unreadable) {
    if (position.isEmpty()) {
      return Optional.of("the queue is being read for the first time");
    }
    long away = (now - Long.parseLong(position)) / 1_000;
    if (away > keptSeconds) {
      return Optional.of(
          "the queue was not read for " + away + " s, and it keeps messages for " + keptSeconds);
    }
    return unreadable.isEmpty()
        ? Optional.empty()
        : Optional.of("a message cannot be read: " + unreadable.get(0));
  }

  private static String shortened(String body) {
    return body.length() <= MAX_SHOWN ? body : body.substring(0, MAX_SHOWN) + "...";
  }

  /** A message that could not be deleted comes again, which costs a lookup. */
  @Override
  public void taken(Batch batch, StoreDeadline deadline) {
    deadline.check();
    List<String> receipts = batch.receipts();
    List<Callable<Boolean>> requests = new ArrayList<>();
    for (int from = 0; from < receipts.size(); from += MESSAGES) {
      List<String> some = receipts.subList(from, Math.min(receipts.size(), from + MESSAGES));
      requests.add(() -> delete(some));
    }
    threads.all(requests);
  }

  private boolean delete(List<String> receipts) {
    List<DeleteMessageBatchRequestEntry> entries =
        IntStream.range(0, receipts.size())
            .mapToObj(i -> entry(Integer.toString(i), receipts.get(i)))
            .toList();
    request(
        () -> client().deleteMessageBatch(delete -> delete.queueUrl(queue.url()).entries(entries)),
        this::checkDeleted);
    return true;
  }

  /** SQS answers 200 also if it has deleted only some of the messages. */
  private void checkDeleted(DeleteMessageBatchResponse answer) {
    if (!answer.failed().isEmpty()) {
      throw new UfsException(
          Kind.UNAVAILABLE,
          "Cannot delete messages from the queue %s, so they will be read again: %s"
              .formatted(queue.url(), answer.failed().get(0).code()));
    }
  }

  private static DeleteMessageBatchRequestEntry entry(String id, String receipt) {
    return DeleteMessageBatchRequestEntry.builder().id(id).receiptHandle(receipt).build();
  }

  @Override
  public synchronized void close() {
    closed = true;
    readAhead.close();
    threads.close();
    if (client != null) {
      client.close();
    }
  }
}
