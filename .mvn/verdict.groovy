// Prints how the build has ended. Maven's own verdict comes from the logger that jvm.config silences, which would also
// print 30 lines for each module.

import org.apache.maven.execution.ExecutionEvent
import org.apache.maven.execution.ExecutionListener
import org.slf4j.LoggerFactory

class Verdict implements ExecutionListener {
  @Delegate ExecutionListener maven

  @Override
  void sessionEnded(ExecutionEvent event) {
    maven.sessionEnded(event)
    long seconds = (System.currentTimeMillis() - event.session.startTime.time).intdiv(1000)
    String time = '%d:%02d min'.formatted(seconds.intdiv(60), seconds % 60)
    def log = LoggerFactory.getLogger(Verdict)
    if (event.session.result.hasExceptions()) {
      log.error("BUILD FAILURE after $time")
    } else {
      log.info("BUILD SUCCESS after $time")
    }
  }
}

session.request.executionListener = new Verdict(maven: session.request.executionListener)
