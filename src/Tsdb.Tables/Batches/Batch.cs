namespace Tsdb.Tables.Batches;

/// <summary>Rows in columns. One that a scan returns is valid until the next is taken.</summary>
/// <param name="Times">The time of each row in nanoseconds.</param>
/// <param name="Columns">The other columns.</param>
internal readonly record struct Batch(ReadOnlyMemory<long> Times, ColumnVector[] Columns)
{
    public int Count => Times.Length;

    public ReadOnlySpan<long> TimesNs => Times.Span;

    public long SizeBytes => ((long)sizeof(long) * Count) + Columns.Sum(column => column.SizeBytes);

    public Batch Slice(int start, int count)
    {
        if (count == Count)
        {
            return this;
        }

        var columns = new ColumnVector[Columns.Length];
        for (int i = 0; i < columns.Length; i++)
        {
            columns[i] = Columns[i].Slice(start, count);
        }

        return new Batch(Times.Slice(start, count), columns);
    }
}
