using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// The ordered field keys, each with its '=', and kinds expected in a producer's lines. Groups with the same fields share one template, which keeps it in the
/// CPU cache. Immutable.
/// </summary>
internal sealed class FieldTemplate
{
    private readonly byte[] _keys;
    private readonly int[] _ends;
    private readonly FieldKind[] _kinds;
    private readonly KeyProbe[] _probes;

    /// <summary>Creates a template.</summary>
    /// <param name="keys">The keys as written, each followed by '='; copied.</param>
    /// <param name="ends">Where each key's '=' ends; copied.</param>
    /// <param name="kinds">The kind of each field; copied.</param>
    public FieldTemplate(ReadOnlySpan<byte> keys, ReadOnlySpan<int> ends, ReadOnlySpan<FieldKind> kinds)
    {
        _keys = keys.ToArray();
        _ends = ends.ToArray();
        _kinds = kinds.ToArray();
        HasOnlyNumbers = !_kinds.Any(kind => kind > FieldKind.Integer);
        _probes = new KeyProbe[ends.Length];
        for (int index = 0; index < ends.Length; index++)
        {
            _probes[index] = KeyProbe.Of(KeyAt(index), kinds[index]);
        }
    }

    /// <summary>The template without fields.</summary>
    public static FieldTemplate Empty { get; } = new([], [], []);

    /// <summary>How many keys there are.</summary>
    public int Count => _ends.Length;

    /// <summary>True if every field is a float or a signed integer.</summary>
    public bool HasOnlyNumbers { get; }

    /// <summary>All keys, one after the other, each with its '='.</summary>
    public ReadOnlySpan<byte> Keys => _keys;

    /// <summary>The kind of each field.</summary>
    public ReadOnlySpan<FieldKind> Kinds => _kinds;

    /// <summary>The kind of field <paramref name="index"/>, from the memory that <see cref="MatchAt"/> has loaded.</summary>
    public FieldKind KindAt(int index) => _probes[index].Kind;

    /// <summary>Key <paramref name="index"/> with its '='.</summary>
    public ReadOnlySpan<byte> KeyAt(int index)
    {
        int start = index == 0 ? 0 : _ends[index - 1];
        return _keys.AsSpan(start, _ends[index] - start);
    }

    /// <summary>Returns the length of key <paramref name="index"/>, including its '=', if it occurs at <paramref name="at"/>; otherwise 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int MatchAt(int index, ReadOnlySpan<byte> text, int at)
    {
        ref readonly KeyProbe probe = ref _probes[index];
        if (text.Length - at < KeyProbe.MaxBytes)
        {
            return text[at..].StartsWith(KeyAt(index)) ? probe.Length : 0; // at the text's end
        }

        if (!probe.IsAt(text, at))
        {
            return 0;
        }

        return probe.Length <= KeyProbe.MaxBytes || text[at..].StartsWith(KeyAt(index)) ? probe.Length : 0;
    }

    /// <summary>Searches the next few keys from <paramref name="first"/>, for lines that omit fields. Returns -1 if not found.</summary>
    /// <param name="keyWithEquals">The key as written, with its '='.</param>
    /// <param name="first">The first index to check.</param>
    public int IndexOf(ReadOnlySpan<byte> keyWithEquals, int first)
    {
        const int MaxLookahead = 16; // beyond this, hashing the key is cheaper than a linear search
        int end = Math.Min(Count, first + MaxLookahead);
        for (int index = first; index < end; index++)
        {
            if (KeyAt(index).SequenceEqual(keyWithEquals))
            {
                return index;
            }
        }

        return -1;
    }
}
