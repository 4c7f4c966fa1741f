package io.holdfast.samples;

import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/** Uses a mutex per invoice, so that two service instances collect each invoice only once. */
public final class InvoiceSample {
  private InvoiceSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws Exception {
    var ledger = new Ledger();
    try (var server = SampleServer.from(args)) {
      run(server.url(), ledger, List.of("A-1", "A-2", "A-3", "A-4", "A-5", "A-6"));
    }
    ledger.payments().forEach(System.out::println);
    System.out.println(ledger.payments().size() + " of 6 invoices collected, each once");
  }

  static void run(String url, Ledger ledger, List<String> invoices) throws Exception {
    var machines = Executors.newFixedThreadPool(2);
    try {
      var instances =
          List.of(
              new Instance("instance-1", url, ledger, invoices),
              new Instance("instance-2", url, ledger, invoices));
      for (var ended : machines.invokeAll(instances)) {
        ended.get();
      }
    } finally {
      machines.shutdown();
    }
  }

  /** One service instance with its own connection, as if on a separate machine. */
  private record Instance(String name, String url, Ledger ledger, List<String> invoices)
      implements Callable<String> {
    @Override
    public String call() throws InterruptedException {
      try (var store = SampleServer.connect(url);
          var locks = Locks.on(store, options -> options.owner(name))) {
        for (String invoice : invoices) {
          collect(locks, invoice);
        }
      }
      return name;
    }

    private void collect(Locks locks, String invoice) throws InterruptedException {
      try (MutexHandle held = locks.mutex("invoice/" + invoice).acquire(Duration.ofSeconds(30))) {
        // Without the mutex, both instances could see the invoice as unpaid.
        if (!ledger.isPaid(invoice)) {
          ledger.pay(invoice, held.token(), name);
        }
      }
    }
  }
}
