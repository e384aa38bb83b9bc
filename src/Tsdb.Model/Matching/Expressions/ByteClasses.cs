namespace Tsdb.Model.Matching.Expressions;

/// <summary>Groups bytes into equivalence classes of a program, to keep transition tables small. Immutable.</summary>
internal sealed class ByteClasses
{
    private readonly byte[] _classOf = new byte[256];

    public ByteClasses(RegexProgram program)
    {
        var starts = new bool[257];
        foreach (RegexInstruction instruction in program.Instructions)
        {
            if (instruction.Kind == RegexInstruction.Kinds.Byte)
            {
                starts[instruction.Low] = true;
                starts[instruction.High + 1] = true;
            }
        }

        int current = 0;
        for (int value = 1; value < 256; value++)
        {
            // Assertions distinguish newlines and word characters.
            bool differs = program.HasAssertions
                && (IsWord((byte)value) != IsWord((byte)(value - 1)) || value == '\n' || value - 1 == '\n');
            current += starts[value] || differs ? 1 : 0;
            _classOf[value] = (byte)current;
        }

        Count = current + 1;
    }

    public int Count { get; }

    public int Of(byte value) => _classOf[value];

    /// <summary>Returns true if the byte is a word character for <c>\b</c>: an ASCII letter, digit or underscore.</summary>
    public static bool IsWord(byte value) => char.IsAsciiLetterOrDigit((char)value) || value == '_';
}
