namespace Tsdb.Model.Writing;

/// <summary>A series limit that is reached.</summary>
/// <param name="Owner">Identifies the appender's series in this process.</param>
/// <param name="Series">Their number.</param>
/// <param name="Forgettings">See <see cref="IAppender.Forgettings"/>.</param>
/// <param name="Reason">The instance with which the appender rejects a series for this limit.</param>
internal sealed record FullLimit(long Owner, long Series, long Forgettings, string Reason);
