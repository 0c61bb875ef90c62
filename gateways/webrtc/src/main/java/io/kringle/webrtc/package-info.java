/** WebRTC signalling: browsers at different nodes exchange offers and answers through the ring. */
@NullMarked
package io.kringle.webrtc;

import org.jspecify.annotations.NullMarked;
