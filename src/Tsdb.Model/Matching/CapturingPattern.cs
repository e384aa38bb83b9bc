using Tsdb.Model.Matching.Expressions;
using Kinds = Tsdb.Model.Matching.Expressions.RegexInstruction.Kinds;

namespace Tsdb.Model.Matching;

/// <summary>
/// A fully anchored regular expression with capture groups. Uses RE2 syntax and the leftmost-first match preference of Perl and Go (alternatives in order,
/// greedy or lazy repetition).
/// </summary>
/// <remarks>
/// Implemented as a Pike VM (Cox, "Regular Expression Matching: the Virtual Machine Approach", 2009), so time is O(value length × expression size). Not
/// thread-safe, because it reuses its thread lists. <see cref="RegexPattern"/> is faster if no captures are needed.
/// </remarks>
internal sealed class CapturingPattern
{
    private const int MaxCaptureSlots = 4 << 20; // capture slots across all instructions: 2 × 16 MiB

    private readonly RegexProgram _program;
    private readonly IReadOnlyList<string> _groupNames;
    private readonly Stack<(int Position, int Mark, int Place)> _toFollow = new(); // an instruction, or a capture slot to restore if Position is negative
    private readonly int[] _marks;
    private RegexThreads _current;
    private RegexThreads _next;

    private CapturingPattern(RegexNode node, IReadOnlyList<string> groupNames)
    {
        _program = RegexProgram.Compile(node);
        _groupNames = groupNames;
        _marks = new int[2 * groupNames.Count];
        int instructionCount = _program.Instructions.Count;
        if ((long)instructionCount * _marks.Length > MaxCaptureSlots)
        {
            throw new ArgumentException(
                $"The regular expression is too large: {instructionCount} instructions and {GroupCount} groups would need too much memory.");
        }

        _current = new RegexThreads(instructionCount, _marks.Length);
        _next = new RegexThreads(instructionCount, _marks.Length);
    }

    /// <summary>The number of groups, excluding group 0.</summary>
    public int GroupCount => _groupNames.Count - 1;

    /// <summary>The number of instructions times the number of capture slots, which determines its memory.</summary>
    internal long Size => (long)_program.Instructions.Count * _marks.Length;

    /// <summary>Compiles an expression.</summary>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    public static CapturingPattern Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        RegexNode node = RegexParser.Parse(text, out IReadOnlyList<string> groupNames);
        return new CapturingPattern(node, groupNames);
    }

    /// <summary>The numbers of the groups with the given name, ascending. Several groups may share a name.</summary>
    public IEnumerable<int> GroupsNamed(string name) => Enumerable.Range(1, GroupCount).Where(number => _groupNames[number] == name);

    /// <summary>Matches the whole of a UTF-8 value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="groups">
    /// On a match, receives the range of each group, with the whole value as group 0, or (-1, -1) for a group that did not participate. Must be longer than
    /// <see cref="GroupCount"/>.
    /// </param>
    public bool TryMatch(ReadOnlySpan<byte> value, Span<(int Start, int End)> groups)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(groups.Length, GroupCount);
        _marks.AsSpan().Fill(-1);
        _current.Clear();
        Follow(_current, _program.Start, value, 0);
        for (int offset = 0; offset < value.Length && _current.Count > 0; offset++)
        {
            Step(value, offset, _current.Count);
        }

        for (int i = 0; i < _current.Count; i++)
        {
            if (_program.Instructions[_current.PositionAt(i)].Kind == Kinds.Match)
            {
                Report(_current.MarksAt(i), value.Length, groups);
                return true;
            }
        }

        return false;
    }

    /// <summary>Compiles an expression with Go's default flags, with which the dot does not match a newline.</summary>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    internal static CapturingPattern ParseForSearch(string text) => new(RegexParser.Parse(text, out IReadOnlyList<string> names, RegexFlags.None), names);

    /// <summary>Finds the leftmost match that begins at or after an offset. Assertions see the whole value.</summary>
    /// <param name="value">The value, as UTF-8.</param>
    /// <param name="from">The offset.</param>
    /// <param name="groups">As for <see cref="TryMatch"/>, with the match as group 0.</param>
    /// <param name="maxWork">The search is abandoned, with a meaningless result, once <paramref name="work"/> exceeds this.</param>
    /// <param name="work">The number of transitions made, weighted by the captures that each copies.</param>
    internal bool TryFind(ReadOnlySpan<byte> value, int from, Span<(int Start, int End)> groups, long maxWork, out long work)
    {
        (bool isFound, work) = (false, 0);
        _current.Clear();
        for (int offset = from; work <= maxWork; offset++)
        {
            if (!isFound && (offset == value.Length || (value[offset] & 0xC0) != 0x80)) // a match begins at a character
            {
                _marks.AsSpan().Fill(-1);
                _marks[0] = offset;
                Follow(_current, _program.Start, value, offset);
            }

            work += (1L + _current.Count) * (1 + (_marks.Length / 32));
            int preferred = 0;
            while (preferred < _current.Count && _program.Instructions[_current.PositionAt(preferred)].Kind != Kinds.Match)
            {
                preferred++;
            }

            if (preferred < _current.Count)
            {
                Report(_current.MarksAt(preferred), offset, groups);
                (groups[0].Start, isFound) = (_current.MarksAt(preferred)[0], true);
            }

            if (offset == value.Length || (isFound && preferred == 0))
            {
                break;
            }

            Step(value, offset, preferred); // only threads that take priority over the match continue
        }

        return isFound;
    }

    private void Step(ReadOnlySpan<byte> value, int offset, int threadCount)
    {
        _next.Clear();
        for (int i = 0; i < threadCount; i++)
        {
            RegexInstruction instruction = _program.Instructions[_current.PositionAt(i)];
            if (instruction.Kind == Kinds.Byte && instruction.Low <= value[offset] && value[offset] <= instruction.High)
            {
                _current.MarksAt(i).CopyTo(_marks);
                Follow(_next, instruction.Next, value, offset + 1);
            }
        }

        (_current, _next) = (_next, _current);
    }

    // Adds the epsilon closure of an instruction in priority order. _marks holds the current captures and is restored on return.
    private void Follow(RegexThreads threads, int start, ReadOnlySpan<byte> value, int offset)
    {
        _toFollow.Push((start, 0, 0));
        while (_toFollow.TryPop(out (int Position, int Mark, int Place) entry))
        {
            if (entry.Position < 0)
            {
                _marks[entry.Mark] = entry.Place;
                continue;
            }

            if (!threads.TryAdd(entry.Position))
            {
                continue;
            }

            RegexInstruction instruction = _program.Instructions[entry.Position];
            switch (instruction.Kind)
            {
                case Kinds.Fork:
                    _toFollow.Push((instruction.Other, 0, 0));
                    _toFollow.Push((instruction.Next, 0, 0));
                    break;
                case Kinds.Assert when RegexAssertions.Holds(instruction.Condition, value, offset):
                    _toFollow.Push((instruction.Next, 0, 0));
                    break;
                case Kinds.Mark:
                    _toFollow.Push((-1, instruction.Other, _marks[instruction.Other]));
                    _marks[instruction.Other] = offset;
                    _toFollow.Push((instruction.Next, 0, 0));
                    break;
                case Kinds.Byte or Kinds.Match:
                    _marks.CopyTo(threads.LastMarks);
                    break;
            }
        }
    }

    private void Report(ReadOnlySpan<int> marks, int length, Span<(int Start, int End)> groups)
    {
        groups[0] = (0, length);
        for (int number = 1; number <= GroupCount; number++)
        {
            groups[number] = (marks[2 * number], marks[(2 * number) + 1]);
        }
    }
}
