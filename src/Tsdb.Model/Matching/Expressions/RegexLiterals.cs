using System.Text;

namespace Tsdb.Model.Matching.Expressions;

/// <summary>Extracts the finite set of values that an expression matches, and the literal prefix of all matches. Not thread-safe.</summary>
/// <param name="text">The expression. The limits grow with it, so they stop products such as <c>[a-z]{9}</c>, but never a list that is written out.</param>
internal sealed class RegexLiterals(string text)
{
    /// <summary>The number of values that are enumerated even if they are not written out. Beyond it, running the expression is as fast.</summary>
    private const int FewValues = 1024;

    private const int ArrayBytes = 32;

    private readonly long _maxCount = FewValues + (2L * text.AsSpan().Count('|'));
    private readonly long _maxTotalBytes = (1 << 20) + (8L * text.Length);
    private long _spareBytes = (32 << 20) + (32L * text.Length); // for all intermediate products

    /// <summary>All matching values as UTF-8, sorted bytewise and distinct; null if the set is too large or infinite.</summary>
    public byte[][]? SetOf(RegexNode node)
    {
        List<byte[]>? all = Expand(node);
        if (all is null)
        {
            return null;
        }

        byte[][] sorted = [.. all];
        Array.Sort(sorted, static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return [.. sorted.Where((value, i) => i == 0 || !value.AsSpan().SequenceEqual(sorted[i - 1]))];
    }

    /// <summary>The longest known literal prefix of all matching values.</summary>
    public static byte[] PrefixOf(RegexNode node)
    {
        var prefix = new List<byte>();
        AppendPrefix(node, prefix);
        return [.. prefix];
    }

    /// <summary>Returns the longest literal that every matching value is known to contain.</summary>
    public static byte[] InfixOf(RegexNode node)
    {
        byte[] longest = [];
        List<RegexNode> run = [];
        foreach (RegexNode? part in (node is RegexConcatenation concatenation ? concatenation.Parts : [node]).Append<RegexNode?>(null))
        {
            if (part is RegexCharacter { Set.Count: 1 })
            {
                run.Add(part);
                continue;
            }

            byte[] literal = PrefixOf(new RegexConcatenation([.. run]));
            longest = literal.Length > longest.Length ? literal : longest;
            run.Clear();
        }

        return longest;
    }

    private List<byte[]>? Expand(RegexNode node) => node switch
    {
        RegexCharacter character => Expand(character.Set),
        RegexConcatenation concatenation => Expand(concatenation),
        RegexAlternation alternation => Union(alternation.Alternatives.Select(Expand)),
        RegexRepetition { Max: int max } repetition => Expand(repetition, max),
        _ => null,
    };

    private static List<byte[]>? Expand(RuneSet set)
    {
        if (set.Count > FewValues)
        {
            return null;
        }

        var values = new List<byte[]>();
        foreach (RuneRange range in set.Ranges)
        {
            for (int rune = range.Low; rune <= range.High; rune++)
            {
                if (Rune.IsValid(rune))
                {
                    values.Add(Utf8Of(rune));
                }
            }
        }

        return values;
    }

    private List<byte[]>? Expand(RegexConcatenation concatenation)
    {
        List<byte[]>? values = [[]];
        var run = new List<byte>(); // fast path: most patterns are runs of single characters
        foreach (RegexNode part in concatenation.Parts)
        {
            if (part is RegexCharacter { Set.Count: 1 } character)
            {
                Append(character, run);
                continue;
            }

            values = Product(Product(values, [[.. run]]), Expand(part));
            run.Clear();
            if (values is null)
            {
                return null;
            }
        }

        return Product(values, [[.. run]]);
    }

    private List<byte[]>? Expand(RegexRepetition repetition, int max)
    {
        List<byte[]>? part = Expand(repetition.Part);
        List<byte[]>? power = part is null ? null : [[]];
        var powers = new List<List<byte[]>?>();
        for (int times = 0; times <= max && power is not null; times++)
        {
            if (times >= repetition.Min)
            {
                powers.Add(power);
            }

            power = times < max ? Product(power, part) : power;
        }

        return power is null ? null : Union(powers);
    }

    private List<byte[]>? Product(List<byte[]>? left, List<byte[]>? right)
    {
        if (left is null || right is null || (long)left.Count * right.Count > _maxCount)
        {
            return null;
        }

        if (left is [[]] || right is [[]])
        {
            return left is [[]] ? right : left;
        }

        long totalBytes = left.Sum(value => (long)value.Length * right.Count) + right.Sum(value => (long)value.Length * left.Count);
        _spareBytes -= Math.Min(totalBytes, _maxTotalBytes) + ((long)ArrayBytes * left.Count * right.Count);
        return totalBytes > _maxTotalBytes || _spareBytes < 0 ? null : [.. left.SelectMany(_ => right, byte[] (start, end) => [.. start, .. end])];
    }

    private List<byte[]>? Union(IEnumerable<List<byte[]>?> sets)
    {
        var union = new List<byte[]>();
        foreach (List<byte[]>? set in sets)
        {
            if (set is null || union.Count + set.Count > _maxCount)
            {
                return null;
            }

            union.AddRange(set);
        }

        return union.Sum(value => (long)value.Length) > _maxTotalBytes ? null : union;
    }

    private static byte[] Utf8Of(int rune) => Encoding.UTF8.GetBytes(new Rune(rune).ToString());

    private static void Append(RegexCharacter single, List<byte> bytes)
    {
        Span<byte> utf8 = stackalloc byte[4];
        bytes.AddRange(utf8[..new Rune(single.Set.Ranges[0].Low).EncodeToUtf8(utf8)]);
    }

    // Returns true when the node matches exactly what was appended, so that what follows it may be appended too.
    private static bool AppendPrefix(RegexNode node, List<byte> prefix)
    {
        switch (node)
        {
            case RegexCharacter { Set.Count: 1 } character:
                Append(character, prefix);
                return true;
            case RegexConcatenation concatenation:
                return concatenation.Parts.All(part => AppendPrefix(part, prefix));
            case RegexAlternation alternation:
                AppendCommonPrefix(alternation, prefix);
                return false;
            case RegexRepetition { Min: > 0 } repetition:
                return AppendPrefix(repetition.Part, prefix) && repetition is { Min: 1, Max: 1 };
            default:
                return false;
        }
    }

    private static void AppendCommonPrefix(RegexAlternation alternation, List<byte> prefix)
    {
        byte[]? common = null;
        foreach (RegexNode alternative in alternation.Alternatives)
        {
            byte[] own = PrefixOf(alternative);
            common = common is null ? own : common[..common.AsSpan().CommonPrefixLength(own)];
        }

        prefix.AddRange(common ?? []);
    }
}
