namespace Tsdb.Ingest.Writing;

/// <summary>The labels of a series in their wire form, for error messages. Implemented by structs, so there is no cost unless the series is rejected.</summary>
internal interface ISeriesLabels
{
    /// <summary>Adds them to the text of an error.</summary>
    void AddTo(SeriesText text);
}
