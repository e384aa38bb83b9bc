using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Duplicates;

/// <summary>Rows, each with its rule, in the order in which they apply. Unlike a batch of samples, it knows which values belong together.</summary>
/// <remarks>Reusable; not thread-safe.</remarks>
internal sealed class RowBatch
{
    private const int MaxKeptCells = 8 << 10;

    private readonly List<RuledRow> _rows = [];
    private readonly List<RowCell> _cells = [];
    private ArrayBufferWriter<byte> _opaque = new();

    public ReadOnlySpan<RuledRow> Rows => CollectionsMarshal.AsSpan(_rows);

    /// <summary>The values of all rows.</summary>
    public ReadOnlySpan<RowCell> Cells => CollectionsMarshal.AsSpan(_cells);

    /// <summary>True if all rows have the rule <see cref="RowRule.Overwrite"/>, so that they need no comparison.</summary>
    public bool OnlyOverwrites { get; private set; } = true;

    /// <summary>Identifies these rows in every attempt to write them; null if there is only one.</summary>
    public BatchId? Id { get; set; }

    /// <summary>True if values were added since the last row ended.</summary>
    public bool HasOpenRow => _cells.Count > OpenStart;

    private int OpenStart => _rows.Count == 0 ? 0 : _rows[^1].End;

    public ReadOnlySpan<RowCell> CellsOf(int row) => Cells[(row == 0 ? 0 : _rows[row - 1].End).._rows[row].End];

    public ReadOnlySpan<byte> OpaqueOf(in RowCell cell) => _opaque.WrittenSpan.Slice(cell.OpaqueStart, cell.OpaqueLength);

    public void Add(SeriesHandle series, double value) => _cells.Add(new RowCell(series, value, 0, 0));

    public void Add(SeriesHandle series, ReadOnlySpan<byte> opaque)
    {
        _cells.Add(new RowCell(series, 0, _opaque.WrittenCount, opaque.Length));
        _opaque.Write(opaque);
    }

    /// <summary>Adds a value of another batch, in a series of this one.</summary>
    public void Add(SeriesHandle series, RowBatch from, in RowCell cell)
    {
        _cells.Add(cell with { Series = series, OpaqueStart = _opaque.WrittenCount });
        _opaque.Write(from.OpaqueOf(cell));
    }

    /// <summary>Returns a hash of a time and of the values since the last row, whatever their order.</summary>
    public ulong HashOpenRow(long timeNs)
    {
        ulong sum = 0;
        foreach (ref readonly RowCell cell in Cells[OpenStart..])
        {
            sum += EqualRows.Mix(cell.SeriesKey, BitsOf(cell));
        }

        return EqualRows.Mix(sum, (ulong)timeNs);
    }

    /// <summary>Returns the bits of a float, or a hash of another value.</summary>
    public ulong BitsOf(in RowCell cell) => cell.IsFloat ? BitConverter.DoubleToUInt64Bits(cell.Value) : EqualRows.HashOf(OpaqueOf(cell));

    /// <summary>Makes the values since the last row a row, if there are any.</summary>
    public void EndRow(RuledRow row)
    {
        if (HasOpenRow)
        {
            _rows.Add(row with { End = _cells.Count });
            OnlyOverwrites &= row.Rule == RowRule.Overwrite;
        }
    }

    public void Clear()
    {
        _rows.Clear();
        _cells.Clear();
        _opaque.ResetWrittenCount();
        (OnlyOverwrites, Id) = (true, null);
    }

    /// <summary>Empties the batch, and frees its memory if it has grown large.</summary>
    public void Trim()
    {
        Clear();
        if (_cells.Capacity > MaxKeptCells)
        {
            (_cells.Capacity, _rows.Capacity, _opaque) = (0, 0, new());
        }
    }
}

/// <summary>A row of a <see cref="RowBatch"/>.</summary>
/// <param name="TimeNs">Its time.</param>
/// <param name="Rule">Its rule.</param>
/// <param name="Table">Its table; null for one sample of a metric.</param>
/// <param name="Line">Its line in the request, for a refusal.</param>
/// <param name="Ordinal">For <see cref="RowRule.Keep"/>, the number of identical rows before it in its file or request.</param>
internal readonly record struct RuledRow(long TimeNs, RowRule Rule, RowTable? Table, long Line, int Ordinal = 0)
{
    /// <summary>The index after its last value.</summary>
    public int End { get; init; }
}

/// <summary>A value of a row: a float, or else the position of an opaque value.</summary>
internal readonly record struct RowCell(SeriesHandle Series, double Value, int OpaqueStart, int OpaqueLength)
{
    public bool IsFloat => OpaqueLength == 0;

    /// <summary>Its series as one number.</summary>
    public ulong SeriesKey => ((ulong)Series.Series.Value << 16) | Series.Shard;
}

/// <summary>Identifies a <see cref="RowBatch"/>, in the form of the sample that its owner stores with it.</summary>
internal readonly record struct BatchId(long TimeNs, double Value)
{
    /// <summary>The parameter that has the ID of a request, as hexadecimal digits.</summary>
    public const string Parameter = "batch";

    /// <summary>Returns an ID for a request.</summary>
#pragma warning disable RS0030 // a seeded generator would give two writers the same, and the cryptographic one needs OpenSSL
    public static ulong Draw() => EqualRows.HashOf(Guid.NewGuid().ToByteArray());
#pragma warning restore RS0030

    /// <summary>Returns the ID of a part of a request.</summary>
    /// <param name="request">The random ID that its sender gave it.</param>
    /// <param name="first">The part's first row. The sample is near its time, so that it expires with the rows.</param>
    public static BatchId Of(ulong request, RuledRow first)
    {
        const ulong SpreadNs = 1_000_000; // keeps the batches of one time apart
        ulong hash = EqualRows.Mix(request, (ulong)first.Line);
        long timeNs = Math.Min(first.TimeNs, Time.Timestamps.LatestNs - (long)SpreadNs);
        return new BatchId(timeNs + (long)(EqualRows.Mix(hash, 0) % SpreadNs), hash >> 11);
    }
}
