namespace Tsdb.Model.Matching.Expressions;

/// <summary>
/// Parses RE2 syntax (github.com/google/re2/wiki/Syntax) as accepted by Go's <c>regexp</c>. Unsupported syntax is rejected with its position. Single use.
/// </summary>
internal sealed class RegexParser
{
    /// <summary>The length beyond which only a list can be compiled.</summary>
    private const int LongTextLength = 64 << 10;

    /// <summary>The maximum count of <c>{n,m}</c>, and of the product of nested counts, as in RE2.</summary>
    private const int MaxRepeat = 1000;

    /// <summary>The maximum group nesting depth. Bounds recursion in the parser and compiler.</summary>
    private const int MaxDepth = 250;

    /// <summary>The same for a long text, because the cost of compiling is the length times the depth.</summary>
    private const int MaxDepthOfLongText = 16;

    // Shared, so that a list costs no allocation per character.
    private static readonly RegexCharacter[] Ascii = [.. Enumerable.Range(0, 128).Select(Exactly)];

    private readonly RegexReader _reader;
    private readonly List<string> _groupNames = [""]; // by number; 0 is the whole expression
    private readonly bool _keepsGroups;
    private readonly int _maxDepth;
    private RegexFlags _flags = RegexFlags.DotMatchesNewline;
    private int _depth;

    private RegexParser(string text, bool keepsGroups)
    {
        _maxDepth = text.Length > LongTextLength ? MaxDepthOfLongText : MaxDepth;
        _reader = new RegexReader(text);
        _keepsGroups = keepsGroups;
    }

    /// <summary>Parses an expression without capture groups.</summary>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    public static RegexNode Parse(string text) => new RegexParser(text, keepsGroups: false).ReadAll();

    /// <summary>Parses an expression with capture groups.</summary>
    /// <param name="text">The expression.</param>
    /// <param name="groupNames">The group names by number, empty for unnamed groups; number 0 is the whole expression. As in Go, names may repeat.</param>
    /// <param name="flags">The flags at the start of the expression.</param>
    /// <exception cref="ArgumentException">The expression is invalid; the message gives the reason and position.</exception>
    public static RegexNode Parse(string text, out IReadOnlyList<string> groupNames, RegexFlags flags = RegexFlags.DotMatchesNewline)
    {
        var parser = new RegexParser(text, keepsGroups: true) { _flags = flags };
        RegexNode node = parser.ReadAll();
        groupNames = parser._groupNames;
        return node;
    }

    private static RegexCharacter Exactly(int rune) => new(RuneSet.Of(new RuneRange(rune, rune)));

    private RegexNode ReadAll()
    {
        RegexNode node = ReadAlternation();
        if (_reader.Peek() == ')')
        {
            _reader.Fail(_reader.Position, "unexpected )");
        }

        return node;
    }

    private RegexNode ReadAlternation()
    {
        var alternatives = new List<RegexNode> { ReadConcatenation() };
        while (_reader.TryRead("|"))
        {
            alternatives.Add(ReadConcatenation());
        }

        return alternatives.Count == 1 ? alternatives[0] : new RegexAlternation(alternatives);
    }

    private RegexNode ReadConcatenation()
    {
        var parts = new List<RegexNode>();
        bool canRepeat = false; // true if there is a preceding operand to repeat
        bool isRepeated = false;
        while (_reader.Peek() is not (RegexReader.End or '|' or ')'))
        {
            int start = _reader.Position;
            if (TryReadRepetition(out int min, out int? max, out bool isLazy))
            {
                if (!canRepeat || isRepeated)
                {
                    _reader.Fail(start, canRepeat ? "a nested repetition operator requires a group" : "missing argument to repetition operator");
                }

                parts[^1] = Repeat(new RegexRepetition(parts[^1], min, max, isLazy), start);
                isRepeated = true;
            }
            else
            {
                int before = parts.Count;
                ReadAtom(parts);
                canRepeat = parts.Count > before || canRepeat;
                isRepeated = false;
            }
        }

        return parts.Count == 1 ? parts[0] : new RegexConcatenation(parts);
    }

    private void ReadAtom(List<RegexNode> parts)
    {
        int start = _reader.Position;
        int c = _reader.Read();
        switch (c)
        {
            case '(':
                ReadGroup(parts, start);
                break;
            case '[':
                parts.Add(new RegexCharacter(_reader.ReadClass(RegexClassParser.Read, _flags)!));
                break;
            case '.':
                parts.Add(new RegexCharacter(_flags.HasFlag(RegexFlags.DotMatchesNewline) ? RuneSet.All : RuneSet.AllButNewline));
                break;
            case '^':
                parts.Add(new RegexAssertion(_flags.HasFlag(RegexFlags.MultiLine) ? RegexCondition.BeginLine : RegexCondition.BeginText));
                break;
            case '$':
                parts.Add(new RegexAssertion(_flags.HasFlag(RegexFlags.MultiLine) ? RegexCondition.EndLine : RegexCondition.EndText));
                break;
            case '\\':
                ReadEscape(parts, start);
                break;
            default:
                parts.Add(Literal(c));
                break;
        }
    }

    private void ReadEscape(List<RegexNode> parts, int start)
    {
        RegexCondition condition = _reader.Peek() switch
        {
            'A' => RegexCondition.BeginText,
            'z' => RegexCondition.EndText,
            'b' => RegexCondition.WordBoundary,
            'B' => RegexCondition.NoWordBoundary,
            _ => RegexCondition.None,
        };
        if (condition != RegexCondition.None)
        {
            _reader.Read();
            parts.Add(new RegexAssertion(condition));
        }
        else if (_reader.Peek() == 'C')
        {
            _reader.Fail(start, "\\C is not supported because values are matched by character, not by byte");
        }
        else if (_reader.TryRead("Q"))
        {
            ReadQuoted(parts);
        }
        else
        {
            RuneSet? set = _reader.ReadClass(RegexEscapes.TryReadClass, _flags);
            parts.Add(set is null ? Literal(RegexEscapes.ReadCharacter(_reader)) : new RegexCharacter(set));
        }
    }

    private void ReadQuoted(List<RegexNode> parts)
    {
        while (_reader.Peek() != RegexReader.End && !_reader.TryRead("\\E"))
        {
            parts.Add(Literal(_reader.Read()));
        }
    }

    private void ReadGroup(List<RegexNode> parts, int start)
    {
        RegexFlags outerFlags = _flags;
        bool isPlain = !_reader.TryRead("?");
        string? name = isPlain ? null : ReadGroupName(start);
        if (!isPlain && name is null && !ReadFlags(start))
        {
            return; // (?flags) applies until the end of the enclosing group
        }

        int number = 0;
        if (isPlain || name is not null)
        {
            number = _groupNames.Count;
            _groupNames.Add(name ?? "");
        }

        if (++_depth > _maxDepth)
        {
            _reader.Fail(start, $"groups are nested more than {_maxDepth} levels deep");
        }

        RegexNode inner = ReadAlternation();
        if (!_reader.TryRead(")"))
        {
            _reader.Fail(start, "missing closing )");
        }

        _depth--;
        _flags = outerFlags;
        parts.Add(number > 0 && _keepsGroups ? new RegexGroup(inner, number) : inner);
    }

    // Null when the group has no name.
    private string? ReadGroupName(int start)
    {
        if (_reader.Rest is ['=', ..] or ['!', ..] or ['<', '=' or '!', ..])
        {
            _reader.Fail(start, "lookaround is not supported because it cannot be matched in linear time");
        }

        if (!_reader.TryRead("P<") && !_reader.TryRead("<"))
        {
            return null;
        }

        string? name = _reader.ReadUntil(">");
        if (string.IsNullOrEmpty(name) || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
        {
            _reader.Fail(start, "a group name must consist of letters, digits and _, followed by >");
        }

        return name;
    }

    // Returns true for (?flags:, which opens a group, and false for (?flags).
    private bool ReadFlags(int start)
    {
        bool set = true;
        bool hasFlag = false;
        while (true)
        {
            int c = _reader.Read();
            switch (c)
            {
                case 'i':
                    ChangeFlag(RegexFlags.FoldCase, set);
                    break;
                case 'm':
                    ChangeFlag(RegexFlags.MultiLine, set);
                    break;
                case 's':
                    ChangeFlag(RegexFlags.DotMatchesNewline, set);
                    break;
                case 'U':
                    ChangeFlag(RegexFlags.Ungreedy, set);
                    break;
                case '-' when set:
                    set = false;
                    hasFlag = false;
                    continue;
                case ':' or ')' when set || hasFlag:
                    return c == ':';
                default:
                    _reader.Fail(start, "(? must be followed by :, P<name>, or the flags i, m, s, U (prefix flags with - to clear them)");
                    break;
            }

            hasFlag = true;
        }
    }

    private void ChangeFlag(RegexFlags flag, bool set) => _flags = set ? _flags | flag : _flags & ~flag;

    private RegexCharacter Literal(int rune)
    {
        RegexCharacter exact = rune < Ascii.Length ? Ascii[rune] : Exactly(rune);
        return _flags.HasFlag(RegexFlags.FoldCase) ? new RegexCharacter(exact.Set.FoldCase()) : exact;
    }

    private bool TryReadRepetition(out int min, out int? max, out bool isLazy)
    {
        (min, max, isLazy) = (0, null, false);
        switch (_reader.Peek())
        {
            case '*':
                _reader.Read();
                break;
            case '+':
                _reader.Read();
                min = 1;
                break;
            case '?':
                _reader.Read();
                max = 1;
                break;
            case '{':
                if (!TryReadCounts(ref min, ref max))
                {
                    return false; // an ordinary brace
                }

                break;
            default:
                return false;
        }

        isLazy = _reader.TryRead("?") ^ _flags.HasFlag(RegexFlags.Ungreedy);
        return true;
    }

    private bool TryReadCounts(ref int min, ref int? max)
    {
        int start = _reader.Position;
        _reader.Read();
        bool isCount = TryReadNumber(out min);
        max = min;
        if (isCount && _reader.TryRead(","))
        {
            max = TryReadNumber(out int end) ? end : null;
        }

        if (!isCount || !_reader.TryRead("}"))
        {
            _reader.Position = start;
            (min, max) = (0, null);
            return false;
        }

        if (min > MaxRepeat || max > MaxRepeat || max < min)
        {
            _reader.Fail(start, $"invalid repeat count: expected min <= max <= {MaxRepeat}");
        }

        return true;
    }

    private bool TryReadNumber(out int number)
    {
        number = 0;
        int start = _reader.Position;
        while (_reader.Peek() is >= '0' and <= '9')
        {
            number = Math.Min((number * 10) + _reader.Read() - '0', MaxRepeat + 1);
        }

        return _reader.Position > start;
    }

    private RegexRepetition Repeat(RegexRepetition repetition, int start)
    {
        if (CountsOf(repetition) > MaxRepeat)
        {
            _reader.Fail(start, $"the product of nested repeat counts exceeds {MaxRepeat}");
        }

        return repetition;
    }

    // The product of the counts along the deepest path; * and + count once.
    private static long CountsOf(RegexNode node) => node switch
    {
        RegexRepetition repetition => Math.Max(1, repetition.Max ?? repetition.Min) * CountsOf(repetition.Part),
        RegexConcatenation concatenation => concatenation.Parts.Select(CountsOf).DefaultIfEmpty(1).Max(),
        RegexAlternation alternation => alternation.Alternatives.Max(CountsOf),
        RegexGroup group => CountsOf(group.Part),
        _ => 1,
    };
}
