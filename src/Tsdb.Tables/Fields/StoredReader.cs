using Tsdb.Model.Reading;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Fields;

/// <summary>Reads a field from the current series of a cursor.</summary>
internal abstract class StoredReader(StatementContext context) : FieldReader
{
    /// <summary>The stored samples of the series so far, including those that are null.</summary>
    public long SampleCount { get; private set; }

    public RunShortcut? Shortcut { protected get; init; }

    protected StatementContext Context => context;

    protected SourceSeries Series { get; private set; } = null!;

    protected StoredField Field { get; private set; } = null!;

    public virtual void Open(SourceSeries series, StoredField field, ISeriesCursor cursor)
    {
        (Series, Field, SampleCount) = (series, field, 0);
        context.CountRead(series: 1, samples: 0);
        Restart();
    }

    protected void CountRun(int samples)
    {
        SampleCount += samples;
        context.CountRead(series: 0, samples);
    }
}
