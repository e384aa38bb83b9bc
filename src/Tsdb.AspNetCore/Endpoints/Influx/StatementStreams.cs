using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Runs a query that only reads, and computes each part of the result when the response asks for it. Safe for concurrent use.</summary>
/// <remarks>While a slow client is reading, its query holds the memory of one slice, but neither a thread nor a slot.</remarks>
internal sealed class StatementStreams(IDatabaseHost host, QueryGate gate)
{
    /// <summary>Admits InfluxQL statements as one query, and responds with their results.</summary>
    /// <param name="context">The request, whose parameters have been read.</param>
    /// <param name="text">The statements as they were sent.</param>
    /// <param name="script">The statements.</param>
    /// <param name="request">Their parameters.</param>
    /// <param name="respond">Sends the parts, until the token is canceled. The first one is ready, so it can still choose the status.</param>
    public Task RunAsync(
        HttpContext context, string text, InfluxScript script, InfluxQueryParameters request,
        Func<IAsyncEnumerable<ResultPart>, CancellationToken, Task> respond)
    {
        InfluxEngine engine = host.For(context).Open.InfluxQL;
        return RunAsync(
            context,
            InfluxQueryDescription.Of(context, text, script) with { Database = request.Database ?? "", Shape = null }, // it cannot start twice
            Read,
            part => part.IsLast && part.StatementId == script.Statements.Count - 1,
            respond);

        IEnumerable<ResultPart> Read(RunningQuery running)
        {
            foreach (ResultPart part in engine.Stream(script, running.Adapt(request), running.Stop))
            {
                running.StatementError ??= part.Result.Error;
                yield return part;
            }
        }
    }

    /// <summary>Admits a query in any language, and responds with its parts, which are read on query threads.</summary>
    public async Task RunAsync<TPart>(
        HttpContext context, QueryDescription description, Func<RunningQuery, IEnumerable<TPart>> read, Func<TPart, bool> isLast,
        Func<IAsyncEnumerable<TPart>, CancellationToken, Task> respond)
    {
        IEnumerator<TPart>? parts = null;
        try
        {
            await gate.RunAsync(
                description,
                running => (parts = read(running).GetEnumerator()).MoveNext(),
                (hasFirst, running) => respond(PullAsync(hasFirst, running), running.Stop),
                QueryRequest.Timeout(RequestParameters.Of(context)),
                context.RequestAborted);
        }
        finally
        {
            parts?.Dispose();
        }

        async IAsyncEnumerable<TPart> PullAsync(bool hasNext, RunningQuery running)
        {
            while (hasNext)
            {
                TPart part = parts!.Current;
                yield return part;
                hasNext = !isLast(part) && await gate.ContinueAsync(running, _ => parts.MoveNext());
            }
        }
    }
}
