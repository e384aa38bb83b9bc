namespace Tsdb.Embedded;

/// <summary>Short forms of the queries of a <see cref="TimeSeriesDatabase"/>.</summary>
/// <remarks>They are extensions, so that they never take precedence over an overload in an existing call such as <c>QueryAsync(query, default)</c>.</remarks>
public static class QueryExtensions
{
    /// <inheritdoc cref="ITsdb.QueryAsync(string, CancellationToken)"/>
    public static Task<TsdbResult> QueryAsync(this TimeSeriesDatabase database, string query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        return ((ITsdb)database).QueryAsync(query, cancellationToken);
    }

    /// <summary>Like <see cref="TimeSeriesDatabase.SelectAsync"/>, with a selector such as <c>temperature{room="kitchen"}</c> and optional bounds.</summary>
    /// <exception cref="Query.Syntax.QuerySyntaxException">The text is not a series selector.</exception>
    public static SelectedSeries SelectAsync(
        this TimeSeriesDatabase database,
        string selector,
        DateTimeOffset? start = null,
        DateTimeOffset? end = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        return database.SelectAsync(
            SelectorText.Parse(selector, mayMatchAll: true), start ?? DateTimeOffset.MinValue, end ?? DateTimeOffset.MaxValue, cancellationToken);
    }
}
