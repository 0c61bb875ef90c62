import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Checks that every class, field and method that Kringle refers to exists on this class path. A
 * running node would find a missing one only on the paths that it happens to take.
 */
final class LinkageCheck {
  // Tags of the constant pool: JVMS 4.4.
  private static final int CLASS = 7;
  private static final int FIELD_REF = 9;
  private static final int INTERFACE_METHOD_REF = 11;

  /** Kringle has more classes than this. Fewer mean that the check did not find them. */
  private static final int MIN_CLASSES = 500;

  private static final String WORKLOAD = "io.kringle.\\w+.sim\\W.*";

  /** The starter loads one of these two, depending on the version of Spring Boot. */
  private static final String HEALTH = ".*HealthAutoConfiguration[$]Boot[34].class";

  private static final Map<String, Set<String>> MEMBERS = new HashMap<>();

  public static void main(String[] arguments) throws IOException {
    List<Path> classes = kringleClasses();
    Set<String> missing = new TreeSet<>();
    for (Path file : classes) {
      check(new ClassReader(Files.readAllBytes(file)), missing);
    }
    missing.forEach(System.err::println);
    System.out.println(classes.size() + " classes, " + missing.size() + " unresolved references");
    System.exit(missing.isEmpty() && classes.size() >= MIN_CLASSES ? 0 : 1);
  }

  /**
   * Kringle's modules are the directories on the class path; libraries are jars. A feature's
   * package {@code sim} is skipped: it needs the simulator, which an application does not get.
   */
  private static List<Path> kringleClasses() throws IOException {
    List<Path> classes = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (Files.isDirectory(Path.of(entry))) {
        try (Stream<Path> files = Files.walk(Path.of(entry))) {
          files
              .filter(file -> file.toString().endsWith(".class"))
              .filter(file -> !Path.of(entry).relativize(file).toString().matches(WORKLOAD))
              .filter(file -> !file.toString().matches(HEALTH))
              .forEach(classes::add);
        }
      }
    }
    return classes;
  }

  private static void check(ClassReader reader, Set<String> missing) throws IOException {
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int i = 1; i < reader.getItemCount(); i++) {
      int offset = reader.getItem(i);
      int tag = offset == 0 ? 0 : reader.readByte(offset - 1);
      if (tag == CLASS) {
        // The verifier also loads the classes that only a stack map names.
        String type = reader.readUTF8(offset, buffer);
        if (!type.startsWith("[") && ClassLoader.getSystemResource(type + ".class") == null) {
          missing.add(reader.getClassName() + " needs " + type);
        }
      } else if (tag >= FIELD_REF && tag <= INTERFACE_METHOD_REF) {
        String owner = reader.readClass(offset, buffer);
        int nameAndType = reader.getItem(reader.readUnsignedShort(offset + 2));
        String member =
            reader.readUTF8(nameAndType, buffer) + reader.readUTF8(nameAndType + 2, buffer);
        boolean isJdk = owner.startsWith("java/") || owner.startsWith("[");
        if (!isJdk && !members(owner).contains(member)) {
          missing.add(reader.getClassName() + " needs " + owner + "." + member);
        }
      }
    }
  }

  /** Returns the declared and inherited members of a class; none if the class is missing. */
  private static Set<String> members(String type) throws IOException {
    Set<String> known = MEMBERS.get(type);
    if (known != null) {
      return known;
    }
    Set<String> members = new HashSet<>();
    MEMBERS.put(type, members);
    try (InputStream bytes = ClassLoader.getSystemResourceAsStream(type + ".class")) {
      if (bytes != null) {
        ClassReader reader = new ClassReader(bytes);
        if (reader.getSuperName() != null) {
          members.addAll(members(reader.getSuperName()));
        }
        for (String implemented : reader.getInterfaces()) {
          members.addAll(members(implemented));
        }
        members.removeIf(member -> member.startsWith("<init>"));
        reader.accept(new MemberCollector(members), ClassReader.SKIP_CODE);
      }
    }
    return members;
  }

  private static final class MemberCollector extends ClassVisitor {
    private final Set<String> members;

    MemberCollector(Set<String> members) {
      super(Opcodes.ASM9);
      this.members = members;
    }

    @Override
    public FieldVisitor visitField(
        int access, String name, String descriptor, String signature, Object value) {
      members.add(name + descriptor);
      return null;
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      members.add(name + descriptor);
      return null;
    }
  }
}
