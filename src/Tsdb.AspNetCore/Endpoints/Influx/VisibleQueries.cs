using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Queries;
using Tsdb.InfluxQL.Storage;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>This node's queries, of any language, that the caller of a request may see.</summary>
internal sealed class VisibleQueries(HttpContext context, ActiveQueries queries, IAccessPolicy access, TimeProvider time) : IRunningQueries
{
    private IEnumerable<RunningQuery> Visible => queries.List().Where(query => access.CanMonitor(context, query.Description.Tenant));

    /// <inheritdoc/>
    public IReadOnlyList<(long Id, string Text, string Database, TimeSpan Duration)> List() =>
        [.. Visible.Select(query => (query.Id, query.Description.Text, query.Description.Database, time.GetUtcNow() - query.Admitted))];

    /// <inheritdoc/>
    public bool Cancel(long id)
    {
        RunningQuery? query = Visible.FirstOrDefault(query => query.Id == id);
        query?.AdminCancellation.Cancel();
        return query is not null;
    }
}
