namespace Tsdb.Query.Evaluation;

/// <summary>One series of an instant vector across all steps: the unit that operators exchange. The consumer owns it and the producer refills it.</summary>
internal sealed class EvaluatedSeries
{
    private const int LabelBytes = 256; // initial size for a reused series; most label sets are shorter
    private const int BytesPerSeries = 112; // without its column and labels: two objects and an array's header
    private long _chargedBytes;

    private EvaluatedSeries(ColumnPool pool, int steps, int labelBytes)
    {
        _chargedBytes = BytesPerSeries + labelBytes;
        pool.Budget.Take(0, _chargedBytes);
        Labels = new LabelBuffer(labelBytes);
        Column = pool.Rent(steps);
    }

    /// <summary>The canonical labels. They still include the metric name even if <see cref="DropsName"/> is set.</summary>
    public LabelBuffer Labels { get; }

    /// <summary>
    /// True if the metric name is dropped at the end of the query. It is kept until then so that an outer <c>label_replace</c> or <c>sum by (__name__)</c>
    /// still sees it.
    /// </summary>
    public bool DropsName { get; set; }

    public SeriesColumn Column { get; }

    /// <summary>Creates a series with a pooled column; release it with <see cref="Return"/>.</summary>
    public static EvaluatedSeries Rent(ColumnPool pool, int steps) => new(pool, steps, LabelBytes);

    /// <summary>Copies labels, flag and column into a new series with a column of the pool.</summary>
    public EvaluatedSeries Clone(ColumnPool pool)
    {
        var copy = new EvaluatedSeries(pool, Column.Steps, Labels.Span.Length);
        copy.CopyFrom(this);
        if (Column.HistogramBytes is > 0 and var heldBytes)
        {
            pool.Budget.Take(0, heldBytes);
            copy._chargedBytes += heldBytes;
        }

        return copy;
    }

    /// <summary>Copies the labels, flag and column of a series with the same step count.</summary>
    public void CopyFrom(EvaluatedSeries other)
    {
        Labels.Set(other.Labels.Span);
        DropsName = other.DropsName;
        Column.CopyFrom(other.Column);
    }

    /// <summary>Returns the column to the pool. The series must not be used afterward.</summary>
    public void Return(ColumnPool pool)
    {
        pool.Budget.Give(0, _chargedBytes);
        pool.Return(Column);
    }
}
