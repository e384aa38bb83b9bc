namespace Tsdb.Tables.Scanning;

/// <summary>Rows with a time, tags and fields: a measurement, or the result of a subquery. It lists the series that its scans have met.</summary>
internal abstract class Table
{
    /// <summary>The measurement of all series; null if they may differ.</summary>
    public abstract string? Name { get; }

    /// <summary>True if its scans honor the range of a request, and return the batches of each series in ascending time.</summary>
    public abstract bool IsSearchable { get; }

    public virtual string LabelOf(string tag) => tag;

    /// <summary>Returns true for a tag that every row has, if only with the empty value.</summary>
    public virtual bool IsGroupTag(string tag) => false;

    public abstract SeriesScan Scan(ScanColumns columns);
}
