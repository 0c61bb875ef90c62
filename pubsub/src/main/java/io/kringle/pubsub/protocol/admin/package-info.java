/** Lists, describes and deletes topics. */
@NullMarked
package io.kringle.pubsub.protocol.admin;

import org.jspecify.annotations.NullMarked;
