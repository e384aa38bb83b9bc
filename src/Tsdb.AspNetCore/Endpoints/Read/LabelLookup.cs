using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>A request for series, label names or label values. Like a query, it runs inline if it was quick last time.</summary>
internal sealed class LabelLookup
{
    private readonly HttpContext _context;
    private readonly RequestParameters _parameters;
    private readonly TimeRange _range;
    private readonly DatabaseScope? _scope;

    private LabelLookup(HttpContext context, RequestParameters parameters, DatabaseScope? scope, ReadingNotes notes, TimeRange? range)
    {
        Notes = notes;
        _scope = scope;
        _context = context;
        _parameters = parameters;
        Limit = parameters.Limit();
        _range = range ?? MetadataRange.Read(parameters);
    }

    /// <summary>The most results to send.</summary>
    public int Limit { get; }

    /// <summary>The warnings and infos of the response.</summary>
    public ReadingNotes Notes { get; }

    /// <summary>Describes the request. Its shape covers a form's parameters too, and stays the same while a dashboard's range moves.</summary>
    public QueryDescription Description
    {
        get
        {
            bool isOpen = _range.MinTimeNs == long.MinValue || _range.MaxTimeNs == long.MaxValue;
            var shape = new HashCode();
            shape.Add((_context.Request.Path.Value, _scope, Limit, isOpen ? -1 : unchecked(_range.MaxTimeNs - _range.MinTimeNs)));
            foreach (string selector in _parameters.All(SelectorParameter.Name))
            {
                shape.Add(selector);
            }

            return QueryDescription.Of(_context) with { Shape = shape.ToHashCode() };
        }
    }

    /// <summary>Reads the parameters, except the selectors. A <paramref name="range"/> takes the place of <c>start</c> and <c>end</c>.</summary>
    /// <exception cref="RequestException">A parameter is invalid.</exception>
    public static async ValueTask<LabelLookup> ReadAsync(HttpContext context, IDatabaseHost host, TimeRange? range = null) =>
        new(context, await RequestParameters.ReadAsync(context),
            await DatabaseScope.ReadAsync(context, host), ReadingNotes.OfQuery(host.AllowsPartial(context)), range);

    /// <summary>Returns one selection per selector. Call during the evaluation, so that the time of parsing is part of the query's.</summary>
    /// <exception cref="RequestException">A selector is invalid, or a required one is missing.</exception>
    public IReadOnlyList<SeriesSelection> Selections(RunningQuery running, bool requiresSelector, bool mayMatchAll = false)
    {
        // One more than the limit shows that the response is truncated.
        int limit = Limit == int.MaxValue ? Limit : Limit + 1;
        Action<CancellationToken> giveWay = running.CreateGiveWay();
        TenantId? tenant = running.Description.Tenant?.Id;
        IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors =
            requiresSelector ? SelectorParameter.ReadRequired(_parameters, mayMatchAll, tenant) : SelectorParameter.Read(_parameters, mayMatchAll, tenant);
        return
        [
            .. MetadataRange.Selections(selectors, _range, Notes)
                .Select(selection => selection with { Memory = running.Memory, Limit = limit, GiveWay = giveWay })
                .Select(selection => _scope is null ? selection : selection with { Matchers = [.. _scope.Restrict(selection.Matchers)] }),
        ];
    }

    /// <summary>Responds with the sorted union of the strings that each selection has.</summary>
    public Task ListAsync(IDatabaseHost host, QueryGate gate, Func<ISeriesSource, SeriesSelection, CancellationToken, IReadOnlyList<string>> list)
    {
        ISeriesSource source = host.ReadableFor(_context).SeriesSource;
        return gate.RunAsync(
            Description,
            running =>
            {
                IReadOnlyList<SeriesSelection> selections = Selections(running, requiresSelector: false);
                using IReadPoint? point = SharedReadPoint.Take(source, selections.Count);
                return MetadataRange.Union(selections, selection => list(source, selection with { ReadPoint = point }, running.Stop));
            },
            (strings, running) => Envelope.WriteItemsAsync(_context, strings, static (output, text) => output.Text(text), Limit, Notes, running.Stop),
            timeout: null,
            _context.RequestAborted);
    }
}
