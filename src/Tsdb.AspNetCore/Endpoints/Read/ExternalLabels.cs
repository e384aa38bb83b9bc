using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>The <c>external_labels</c> of a Prometheus configuration, which identify this server to those that read from it. Immutable.</summary>
internal sealed class ExternalLabels(LabelSet labels)
{
    private static readonly ExternalLabels None = new(LabelSet.Empty);

    private readonly Label[] _labels = [.. labels];

    /// <summary>Returns the current labels of a tenant. A server with a configuration registers it as a service.</summary>
    public delegate LabelSet Source(string tenant);

    /// <summary>The most that they add to a label set.</summary>
    public int LengthBytes => labels.Canonical.Length;

    public static ExternalLabels Of(HttpContext context) =>
        context.RequestServices.GetService<Source>() is { } source ? new ExternalLabels(source(context.Tenant().Name)) : None;

    /// <summary>Adds those that a series lacks.</summary>
    public LabelSet AddTo(LabelSet series) =>
        labels.IsEmpty ? series : LabelSet.Of([.. series.UnionBy(_labels, label => label.Name).Select(label => (label.Name, label.Value))]);

    /// <summary>Translates a matcher of a remote read. As in Prometheus, equality with an external label selects the series that get it added.</summary>
    public LabelMatcher ToStored(LabelMatcher matcher) =>
        matcher is { Type: MatchType.Equal, Value.Length: > 0 } && labels[matcher.Name] == matcher.Value
            ? new LabelMatcher(MatchType.Equal, matcher.Name, "")
            : matcher;
}
