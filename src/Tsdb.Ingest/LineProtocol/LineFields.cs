using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The fields of one line, as columns in the order of the line. Reused from line to line; not thread-safe.</summary>
internal sealed class LineFields
{
    private const int FirstCapacity = 16;

    private FieldToken[] _tokens = new FieldToken[FirstCapacity];
    private SeriesHandle[] _series = new SeriesHandle[FirstCapacity];
    private double[] _values = new double[FirstCapacity];
    private int[] _opaque = new int[FirstCapacity];
    private int _opaqueCount;

    /// <summary>The number of fields, including exact copies.</summary>
    public int Count { get; set; }

    /// <summary>The number of fields that fit without growing.</summary>
    public int Capacity => _values.Length;

    /// <summary>The keys and values. After <see cref="ExpectedFields"/>, only the values of strings are valid.</summary>
    public Span<FieldToken> Tokens => _tokens.AsSpan(0, Count);

    /// <summary>The series of each field. The caller fills in the unresolved ones.</summary>
    public Span<SeriesHandle> Series => _series.AsSpan(0, Count);

    /// <summary>The value of each field that is not <see cref="Opaque"/>.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(0, Count);

    /// <summary>The indexes of the strings and exact copies, ascending.</summary>
    public ReadOnlySpan<int> Opaque => _opaque.AsSpan(0, _opaqueCount);

    /// <summary>True if a field is a string or an exact copy.</summary>
    public bool HasOpaque => _opaqueCount > 0;

    /// <summary>The number of exact copies, which are the last of <see cref="Opaque"/>.</summary>
    public int CopyCount { get; private set; }

    /// <summary>True if an integer needs an exact copy.</summary>
    public bool HasWideInteger { get; private set; }

    /// <summary>The number of integers that a double may not hold exactly.</summary>
    public int RoundedCount { get; private set; }

    /// <summary>Starts a line.</summary>
    public void Clear() => (_opaqueCount, CopyCount, RoundedCount, HasWideInteger) = (0, 0, 0, false);

    /// <summary>Returns the memory for the first values, which must be within <see cref="Capacity"/>.</summary>
    public Span<double> FirstValues(int count) => _values.AsSpan(0, count);

    /// <summary>Returns the token of a field, at most one past the last.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ref FieldToken TokenAt(int index)
    {
        if (index == _tokens.Length)
        {
            Grow();
        }

        return ref _tokens[index];
    }

    /// <summary>Sets the series of a field.</summary>
    public void SetSeries(int index, SeriesHandle series) => _series[index] = series;

    /// <summary>Reads a value of any kind.</summary>
    /// <returns>The end offset; or -1, with the token's fault set.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadValue(ReadOnlySpan<byte> text, int at, int index, ref FieldToken token)
    {
        if ((uint)at < (uint)text.Length && text[at] == '"')
        {
            _opaque[_opaqueCount++] = index;
            return FieldStringParser.Parse(text, at, ref token);
        }

        at = FieldValueParser.Parse(text, at, ref token);
        SetNumber(index, token);
        return at;
    }

    /// <summary>Sets a value that needs no parsing, at most one past the last.</summary>
    public void SetValue(int index, FieldKind kind, ulong bits)
    {
        ref FieldToken token = ref TokenAt(index);
        (token.Kind, token.Bits) = (kind, bits);
        if (kind == FieldKind.String)
        {
            _opaque[_opaqueCount++] = index;
        }
        else
        {
            SetNumber(index, token);
        }
    }

    /// <summary>Appends an unresolved exact copy of each wide integer.</summary>
    public void AddExactCopies()
    {
        for (int index = 0, count = Count; index < count; index++)
        {
            FieldToken token = _tokens[index];
            if (token.Kind is FieldKind.Integer or FieldKind.Unsigned && Math.Abs(_values[index]) >= OpaqueValue.WideInteger)
            {
                TokenAt(Count) = token with { Kind = token.Kind == FieldKind.Integer ? FieldKind.ExactInteger : FieldKind.ExactUnsigned, IsResolved = false };
                _opaque[_opaqueCount++] = Count++;
                CopyCount++;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void SetNumber(int index, in FieldToken token)
    {
        _values[index] = token.ToSampleValue(out bool isWide);
        if (isWide)
        {
            HasWideInteger = true;
            RoundedCount += token.IsRounded ? 1 : 0;
        }
    }

    private void Grow()
    {
        int capacity = _tokens.Length * 2;
        Array.Resize(ref _tokens, capacity);
        Array.Resize(ref _series, capacity);
        Array.Resize(ref _values, capacity);
        Array.Resize(ref _opaque, capacity);
    }
}
