/** Spring Session's repository on the replicated store. */
@NullMarked
package io.kringle.spring.session;

import org.jspecify.annotations.NullMarked;
