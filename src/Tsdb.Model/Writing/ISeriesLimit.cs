namespace Tsdb.Model.Writing;

/// <summary>The series limit of an <see cref="IAppender"/>, for callers that remember what it has rejected. Thread-safe.</summary>
internal interface ISeriesLimit
{
    /// <summary>Returns null while a new series is accepted. As long as the result stays equal, so do the series that are rejected.</summary>
    FullLimit? FindFull();

    /// <summary>Counts series that the caller has rejected without asking.</summary>
    void CountRejected(int series);
}
