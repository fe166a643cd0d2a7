package io.belay.simulator;

import java.lang.instrument.ClassDefinition;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.util.Textifier;
import org.objectweb.asm.util.TraceMethodVisitor;

/**
 * Plants a fault, searches for it, and removes it again.
 * <p>
 * In a new class loader, a short run spends most of its time on loading, interpreting and compiling the product again. A fault
 * that changes only the bodies of methods is therefore planted by redefining the loaded classes, which keeps all other compiled
 * code. No other test may run in this JVM meanwhile.
 */
final class FaultPlanter
{
    private static final ClassLoader WITH_ASSERTIONS = FaultPlanter.class.getClassLoader();
    private static final ClassLoader WITHOUT_ASSERTIONS = new FaultyClasses(Map.of(), false);

    private final PlantedFault fault;
    private final Map<String, byte[]> classFiles;

    FaultPlanter(final PlantedFault fault)
    {
        this.fault = fault;
        classFiles = FaultyClasses.compile(Sources.root(), fault);
    }

    /**
     * Searches in the mix or scenario that the fault names. A fault tests the simulator's own checks, so if an assertion of the
     * product catches it first, the search continues from that seed without assertions.
     *
     * @param range the first seed and the number of seeds; on return, element 0 is the seed that failed.
     * @return the message of the violation, or null if there was none.
     */
    String find(final long[] range) throws ReflectiveOperationException, UnmodifiableClassException
    {
        final long end = range[0] + range[1];
        final String found = find(range, true);
        if (null == found || !found.startsWith(Property.ASSERTED.toString()))
        {
            return found;
        }

        range[1] = end - range[0];

        return find(range, false);
    }

    /**
     * Only the first seed runs with redefined classes. It can miss a fault in a method that a static initialiser has already
     * called, so a new class loader then runs the whole range.
     */
    String find(final long[] range, final boolean withAssertions) throws ReflectiveOperationException, UnmodifiableClassException
    {
        final String found = null != FaultAgent.instrumentation() && changesOnlyMethodBodies() ?
            findByRedefining(withAssertions ? WITH_ASSERTIONS : WITHOUT_ASSERTIONS, range[0]) : null;

        return null != found ? found : FaultSearch.find(new FaultyClasses(classFiles, withAssertions), fault, range);
    }

    private String findByRedefining(final ClassLoader loader, final long seed)
        throws ClassNotFoundException, UnmodifiableClassException
    {
        final List<ClassDefinition> faulty = new ArrayList<>();
        final List<ClassDefinition> originals = new ArrayList<>();
        for (final Map.Entry<String, byte[]> classFile : classFiles.entrySet())
        {
            // The class is initialised first, so that the fault leaves nothing in its static fields.
            final Class<?> type = Class.forName(classFile.getKey(), true, loader);
            faulty.add(new ClassDefinition(type, classFile.getValue()));
            originals.add(new ClassDefinition(type, FaultyClasses.original(classFile.getKey())));
        }

        FaultAgent.instrumentation().redefineClasses(faulty.toArray(ClassDefinition[]::new));
        try
        {
            return FaultSearch.find(loader, fault, new long[]{seed, 1});
        }
        finally
        {
            FaultAgent.instrumentation().redefineClasses(originals.toArray(ClassDefinition[]::new));
        }
    }

    boolean changesOnlyMethodBodies()
    {
        return classFiles.entrySet().stream().allMatch((classFile) ->
        {
            try
            {
                return outline(classFile.getValue()).equals(outline(FaultyClasses.original(classFile.getKey())));
            }
            catch (final ClassNotFoundException ex)
            {
                return false; // The fault adds a class.
            }
        });
    }

    /** Returns what a redefinition cannot change: the supertypes, the members, the constants and the static initialiser. */
    private static List<String> outline(final byte[] classFile)
    {
        final ClassNode type = new ClassNode();
        new ClassReader(classFile).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        final List<String> outline = new ArrayList<>();
        outline.add(type.access + " " + type.superName + " " + type.interfaces + " " + type.nestMembers);
        for (final FieldNode field : type.fields)
        {
            outline.add(field.access + " " + field.name + " " + field.desc + " " + field.value);
        }

        for (final MethodNode method : type.methods)
        {
            outline.add(method.access + " " + method.name + " " + method.desc);
            if ("<clinit>".equals(method.name))
            {
                final Textifier instructions = new Textifier();
                method.accept(new TraceMethodVisitor(instructions));
                outline.add(instructions.getText().toString());
            }
        }

        return outline;
    }
}
