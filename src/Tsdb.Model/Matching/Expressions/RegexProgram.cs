using Kinds = Tsdb.Model.Matching.Expressions.RegexInstruction.Kinds;

namespace Tsdb.Model.Matching.Expressions;

/// <summary>An expression compiled to an NFA over UTF-8 bytes (Thompson, CACM 1968), with forks prioritized as in Perl and Go. Immutable.</summary>
internal sealed class RegexProgram
{
    /// <summary>The maximum program size. Repeat counts and large classes multiply it.</summary>
    private const int MaxInstructions = 30_000;

    /// <summary>The index of the Fail instruction.</summary>
    private const int FailAt = 1;

    private readonly List<RegexInstruction> _instructions = [new(Kinds.Match), new(Kinds.Fail)];

    private RegexProgram(RegexNode node) => Start = Compile(node, next: 0);

    /// <summary>The first instruction.</summary>
    public int Start { get; }

    /// <summary>The instructions.</summary>
    public IReadOnlyList<RegexInstruction> Instructions => _instructions;

    /// <summary>True if the program contains zero-width assertions.</summary>
    public bool HasAssertions { get; private set; }

    /// <summary>Compiles an expression.</summary>
    /// <exception cref="ArgumentException">The program exceeds the instruction limit.</exception>
    public static RegexProgram Compile(RegexNode node) => new(node);

    // Compiles back to front: each part receives its successor and returns its first instruction.
    private int Compile(RegexNode node, int next) => node switch
    {
        RegexCharacter character => Compile(character.Set, next),
        RegexConcatenation concatenation => concatenation.Parts.Reverse().Aggregate(next, (following, part) => Compile(part, following)),
        RegexAlternation alternation => alternation.Alternatives.Reverse().Aggregate(FailAt, (other, alternative) => Fork(Compile(alternative, next), other)),
        RegexRepetition repetition => Compile(repetition, next),
        RegexAssertion assertion => CompileAssertion(assertion.Condition, next),
        RegexGroup group => Mark(2 * group.Number, Compile(group.Part, Mark((2 * group.Number) + 1, next))),
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    private int Compile(RegexRepetition repetition, int next)
    {
        int start = next;
        int required = repetition.Min;
        if (repetition.Max is { } max)
        {
            for (int optional = repetition.Min; optional < max; optional++)
            {
                start = Choose(repetition, Compile(repetition.Part, start), next);
            }
        }
        else
        {
            start = CompileLoop(repetition, next);
            required = Math.Max(0, required - 1);
        }

        for (; required > 0; required--)
        {
            start = Compile(repetition.Part, start);
        }

        return start;
    }

    // With a minimum of 0, a part that can match empty gets its own entry fork. Otherwise an empty iteration would take priority over non-empty ones, and
    // captures would differ from Go's (golang.org/issue/46123).
    private int CompileLoop(RegexRepetition repetition, int next)
    {
        int again = Add(default); // patched after the body is compiled
        int body = Compile(repetition.Part, again);
        _instructions[again] = repetition.IsLazy ? new RegexInstruction(Kinds.Fork, next, body) : new RegexInstruction(Kinds.Fork, body, next);
        return repetition.Min > 0 ? body : repetition.Part.MatchesEmpty ? Choose(repetition, body, next) : again;
    }

    private int Choose(RegexRepetition repetition, int iteration, int end) => repetition.IsLazy ? Fork(end, iteration) : Fork(iteration, end);

    private int Mark(int number, int next) => Add(new RegexInstruction(Kinds.Mark, next, number));

    private int Compile(RuneSet set, int next)
    {
        var sequences = new List<Utf8Sequence>();
        foreach (RuneRange range in set.Ranges)
        {
            Utf8Sequence.Split(range, sequences);
        }

        int start = FailAt;
        foreach (Utf8Sequence sequence in sequences)
        {
            int following = next;
            for (int byteIndex = sequence.Length - 1; byteIndex >= 0; byteIndex--)
            {
                following = Add(new RegexInstruction(Kinds.Byte, following, Low: sequence.LowAt(byteIndex), High: sequence.HighAt(byteIndex)));
            }

            start = Fork(following, start);
        }

        return start;
    }

    private int CompileAssertion(RegexCondition condition, int next)
    {
        HasAssertions = true;
        return Add(new RegexInstruction(Kinds.Assert, next, Condition: condition));
    }

    private int Fork(int one, int other) => other == FailAt ? one : Add(new RegexInstruction(Kinds.Fork, one, other));

    private int Add(RegexInstruction instruction)
    {
        if (_instructions.Count == MaxInstructions)
        {
            throw new ArgumentException($"The regular expression is too large: it compiles to more than {MaxInstructions} instructions.");
        }

        _instructions.Add(instruction);
        return _instructions.Count - 1;
    }
}
