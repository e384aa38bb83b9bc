using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Charts;
using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Query;
using Tsdb.Query.Syntax;
using Tsdb.Tables.Values;

namespace Tsdb.AspNetCore.Endpoints.Charts;

/// <summary><c>/api/v1/chart</c>: what a query in any language shows, ready to be drawn. Two more routes serve the variables of dashboards.</summary>
internal sealed class ChartEndpoints(IDatabaseHost host, QueryGate gate, IAccessPolicy access, ActiveQueries active, TimeProvider time) : IEndpoint
{
    private const long MaxTimeMs = 300_000_000_000_000; // past the year 9999

    private static readonly DocumentedParameter Query = new("query", "The query, with Grafana's macros and variables.") { IsRequired = true };
    private static readonly DocumentedParameter Language = new("language", "promql, influxql or sql. Default: promql.");
    private static readonly DocumentedParameter Database = new("db", "The database of a statement. For PromQL, the only one to read; by default all.");
    private static readonly DocumentedParameter Variables = new("variables", "A JSON array such as [{\"name\":\"host\",\"values\":[\"a\",\"b\"]}].");
    private static readonly DocumentedParameter Start = new("start", "The start time: fractional Unix seconds or RFC 3339.") { IsRequired = true };
    private static readonly DocumentedParameter End = new("end", "The end time, which the range excludes.") { IsRequired = true };
    private static readonly DocumentedParameter Step = new("step", "The value of $__interval, such as 30s. Default: a round one that yields the steps.");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(routes, "/api/v1/chart", ComputeAsync).Documented(
            "Query",
            "Returns the points and figures of a chart",
            "Returns each series' rows if they fit, and otherwise the first, last, least and greatest of each step, with the exact figures of all of them. " +
            "Times are Unix milliseconds. A statement that would change something is refused.",
            Query,
            Language,
            Database,
            Variables,
            Start,
            End,
            Step,
            new("steps", "About how many steps the range has. Default: 500."),
            new("zone", "The time zone whose midnights start bins of days or months, such as Europe/Berlin. Default: UTC."),
            new("form", "lines, stack, bars, steps, figures, table, export or plan. Default: lines."),
            new("reduce", "With figures, the one that is wanted: current, reporting, aged, last, first, mean, min, max, sum, difference or range."),
            new("keep_bins", "true if the figures of a mean over $__interval describe its bins, and not the samples."),
            new("whole_bins", "true to leave out the bins of a sum or a count that the range covers only in part."),
            new("time", "The present time, after which PromQL is not evaluated. Default: now."),
            new("limit", "The most series; 0 for all. Default: 500."),
            DocumentedParameters.Timeout,
            DocumentedParameters.Partial);
        Map(routes, "/api/v1/chart/text", ExpandAsync).Documented(
            "Query",
            "Returns a query with the values of its variables",
            "With start and end, its macros are expanded too. SQL takes all values as parameters, and is returned as it is.",
            Query,
            Language,
            Variables,
            Start with { IsRequired = false },
            End with { IsRequired = false },
            Step);
        Map(routes, "/api/v1/chart/options", ListAsync).Documented(
            "Query",
            "Lists the values that a dashboard's variable offers",
            $"Returns at most {VariableOptions.MaxOptions} values of a label, or of a statement's rows.",
            new("label", "The label whose values are listed."),
            new("match", "With label, the series selector."),
            new("query", "Without label, the statement."),
            new("language", "influxql or sql. Default: influxql."),
            new("regex", "Keeps the values that match, and extracts its first group: a pattern, or /pattern/flags."),
            Database,
            Variables,
            Start,
            End);
    }

    private static IEndpointConventionBuilder Map(IEndpointRouteBuilder routes, string path, RequestDelegate handle) =>
        routes.MapMethods(path, ReadMethods.GetAndPost, handle).WithMetadata(RoutePolicy.SeriesRead, ErrorForm.Prometheus, new AcceptedParameters("db"));

    private static ChartRequest RequestOf(RequestParameters parameters, bool hasRange = true)
    {
        (long startMs, long endMs) = hasRange ? (parameters.Time("start"), parameters.Time("end")) : (0, 1);
        return startMs >= -MaxTimeMs && startMs < endMs && endMs <= MaxTimeMs
            ? new ChartParameters(parameters.Find, RequestException.InvalidParameter).Read(parameters.Find("query") ?? "", startMs, endMs)
            : throw RequestException.InvalidParameter("end", "it must be after start, and both within 9,000 years of 1970");
    }

    // A link to an active query needs the values of its variables, and the page that it opens gives the macros theirs.
    private static QueryDescription DescriptionOf(HttpContext context, ChartRequest request)
    {
        var description = QueryDescription.Of(context, RequestParameters.WithoutPasswords(ChartEngine.WithVariables(request))) with
        {
            Database = request.Database ?? "",
            IsSql = request.Language == ChartLanguage.Sql,
        };
        return description.IsSql ? description : description with
        {
            Range = (request.Period.StartMs, request.Period.EndMs, request.Period.StepMs),
            Shape = HashCode.Combine(description.Text, request.Database, request.Form, request.Reduction),
        };
    }

    private async Task ComputeAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        ChartRequest request = RequestOf(parameters) with
        {
            NowMs = QueryRequest.InstantMs(parameters, time),
            Limit = parameters.Find("limit") is null ? ChartRequest.DefaultLimit : parameters.Limit(),
        };
        await RunAsync(
            context, request, charts => ChartEngine.Compute(charts, request), (chart, running) => ChartWriter.WriteAsync(context, request, chart, running));
    }

    private async Task ExpandAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        bool hasRange = parameters.Find("start") is not null;
        ChartRequest request = RequestOf(parameters, hasRange);
        await RunAsync(
            context,
            request,
            charts => hasRange ? ChartEngine.WithMacros(charts, request) : ChartEngine.WithVariables(request),
            (text, running) =>
            {
                JsonOutput output = Envelope.Begin(context);
                output.Text(text);
                return Envelope.EndAsync(output, [], [], running.Stop);
            });
    }

    private async Task ListAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        var source = new OptionSource(
            parameters.Find("label"), parameters.Find("match"), parameters.Find("query"), parameters.Find("language"), parameters.Find("regex"));
        ChartRequest request = RequestOf(parameters);
        request = source.Label is not null
            ? request with { Query = source.Match ?? source.Label, Language = ChartLanguage.PromQl }
            : request with { Query = parameters.Text("query"), Language = source.Language == "sql" ? ChartLanguage.Sql : ChartLanguage.InfluxQL };
        await RunAsync(
            context,
            request,
            charts => VariableOptions.List(charts, request, source),
            (found, running) =>
            {
                JsonOutput output = Envelope.Begin(context);
                output.Raw("{\"options\":"u8);
                output.Texts(found.Options);
                output.Raw(found.IsTruncated ? ",\"isTruncated\":true}"u8 : ",\"isTruncated\":false}"u8);
                return Envelope.EndAsync(output, [], [], running.Stop);
            });
    }

    private async Task RunAsync<T>(HttpContext context, ChartRequest request, Func<ChartContext, T> compute, Func<T, RunningQuery, Task> respond)
    {
        bool isPromQl = request.Language == ChartLanguage.PromQl;
        TimeSeriesDatabase database = isPromQl ? host.ReadableFor(context) : host.For(context);
        var parameters = new QueryParameters
        {
            AllowsPartial = host.AllowsPartial(context),
            Scope = isPromQl ? await DatabaseScope.ReadAsync(context, host) : null,
        };
        ChartContext? charts = null;
        try
        {
            await gate.RunAsync(DescriptionOf(context, request), Compute, respond, QueryRequest.Timeout(RequestParameters.Of(context)), context.RequestAborted);
        }
        catch (QuerySyntaxException error)
        {
            throw isPromQl ? RequestException.InvalidParameter("query", error.Message) : new RequestException(StatusCodes.Status400BadRequest, error.Message);
        }
        catch (StatementException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, error.Message);
        }
        finally
        {
            charts?.Dispose();
        }

        T Compute(RunningQuery running)
        {
            charts?.Dispose(); // the gate may start a query again
            charts = new ChartContext(database, running.Adapt(parameters), running.Stop) { Running = new VisibleQueries(context, active, access, time) };
            return compute(charts);
        }
    }
}
