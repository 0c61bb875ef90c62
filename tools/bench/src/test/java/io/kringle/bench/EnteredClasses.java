package io.kringle.bench;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.MethodEntryEvent;
import com.sun.jdi.event.MethodExitEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.MethodEntryRequest;
import com.sun.jdi.request.MethodExitRequest;
import io.kringle.replication.protocol.Replication;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the classes whose methods a program calls, by running it in a debugger. The periodic work
 * of replication does not count, because it visits every subject.
 */
final class EnteredClasses {
  private EnteredClasses() {}

  /** Its loading tells the debugger to begin. */
  private static final class Begin {
    static void load() {}
  }

  private static final class End {
    static void load() {}
  }

  /** Called by the program: only later calls count. */
  static void begin() {
    Begin.load();
  }

  /** Called by the program: waits until the debugger has all calls, and ends it. */
  static void end() {
    End.load();
  }

  static Set<String> of(Class<?> program, String classFilter) throws Exception {
    LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    arguments.get("main").setValue(program.getName());
    arguments
        .get("options")
        .setValue("-XX:TieredStopAtLevel=1 -cp \"" + System.getProperty("java.class.path") + "\"");
    VirtualMachine machine = connector.launch(arguments);
    try {
      ClassPrepareRequest marker = machine.eventRequestManager().createClassPrepareRequest();
      marker.addClassFilter(EnteredClasses.class.getName() + "$*");
      marker.enable();
      return collect(machine, classFilter);
    } finally {
      machine.process().destroyForcibly().waitFor();
    }
  }

  private static Set<String> collect(VirtualMachine machine, String classFilter)
      throws InterruptedException {
    Set<String> entered = new TreeSet<>();
    boolean isInTick = false;
    while (true) {
      EventSet events = machine.eventQueue().remove();
      for (Event event : events) {
        if (event instanceof VMDisconnectEvent) {
          throw new IllegalStateException("the program has ended early");
        } else if (event instanceof ClassPrepareEvent loaded
            && loaded.referenceType().name().equals(End.class.getName())) {
          return entered;
        } else if (event instanceof MethodEntryEvent entry) {
          isInTick |= isTick(entry.method());
          if (!isInTick) {
            entered.add(entry.method().declaringType().name());
          }
        } else if (event instanceof MethodExitEvent exit) {
          isInTick &= !isTick(exit.method());
        } else if (event instanceof ClassPrepareEvent) {
          MethodEntryRequest entries = machine.eventRequestManager().createMethodEntryRequest();
          entries.addClassFilter(classFilter);
          entries.setSuspendPolicy(EventRequest.SUSPEND_NONE);
          entries.enable();
          MethodExitRequest exits = machine.eventRequestManager().createMethodExitRequest();
          exits.addClassFilter(Replication.class.getName());
          exits.setSuspendPolicy(EventRequest.SUSPEND_NONE);
          exits.enable();
        }
      }
      if (events.suspendPolicy() != EventRequest.SUSPEND_NONE) {
        events.resume();
      }
    }
  }

  private static boolean isTick(Method method) {
    return method.name().equals("tick")
        && method.declaringType().name().equals(Replication.class.getName());
  }
}
