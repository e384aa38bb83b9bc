using System.Text;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Relabels the series of a field, and keeps the labels by which InfluxQL finds it. Not thread-safe.</summary>
/// <remarks>A number that gets another metric name is no longer that field, but a plain series. A string has no such form, and keeps its name.</remarks>
internal sealed class FieldRelabeler(Relabeling relabeling, LineProtocolOptions options)
{
    private readonly SeriesLimits _limits = new(
        options.MaxLabels, options.MaxLabelNameBytes, options.MaxLabelValueBytes, options.SamplesPerAppend, options.MaxReportedErrors);

    private readonly LabelSetBuilder _builder = new();

    /// <summary>Relabels a field.</summary>
    /// <param name="canonical">Its labels; on return valid until the next call, and empty if it is dropped.</param>
    /// <param name="field">Its token, whose <see cref="FieldToken.IsUnlisted"/> is set.</param>
    /// <param name="scope">The scope of its line.</param>
    /// <param name="tenant">The tenant of its line.</param>
    /// <returns>Why the result is rejected; null if it is not.</returns>
    public string? Apply(scoped ref ReadOnlySpan<byte> canonical, ref FieldToken field, CacheScope scope, TenantId tenant)
    {
        // The rules do not see the internal labels, which differ between an integer and its exact copy.
        _builder.Clear();
        Add(canonical, name => !IsInternal(name));
        _builder.TryBuildCanonical(out ReadOnlySpan<byte> changed, out _);
        if (relabeling.Apply(ref changed, _limits) is { } rejection)
        {
            return rejection;
        }

        bool isRenamed = field.Kind != FieldKind.String && !NameOf(changed).SequenceEqual(NameOf(canonical));
        field.IsUnlisted = changed.IsEmpty || isRenamed;
        if (changed.IsEmpty || (isRenamed && field.Kind > FieldKind.String))
        {
            canonical = [];
            return null;
        }

        _builder.Clear();
        Add(changed, name => !IsKept(name));
        Add(canonical, name => IsKept(name) && !(isRenamed && Ascii.Equals(name, SchemaNames.FieldLabel)));
        ReadOnlySpan<byte> input = canonical;
        _builder.TryBuildCanonical(out canonical, out _);
        relabeling.Merges.Add(tenant, input, canonical);
        return null;

        bool IsKept(ReadOnlySpan<byte> name) => IsInternal(name)
            || (!isRenamed && name.SequenceEqual(LabelNames.MetricNameUtf8))
            || (scope.ReservesDatabaseLabel && Ascii.Equals(name, SchemaNames.DatabaseLabel));
    }

    private static bool IsInternal(ReadOnlySpan<byte> name) =>
        Ascii.Equals(name, SchemaNames.FieldLabel) || Ascii.Equals(name, SchemaNames.PolicyLabel);

    private static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> canonical) => CanonicalLabels.ValueOf(canonical, LabelNames.MetricNameUtf8);

    private void Add(ReadOnlySpan<byte> canonical, Func<ReadOnlySpan<byte>, bool> isWanted)
    {
        while (!canonical.IsEmpty)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref canonical);
            if (isWanted(label.Name))
            {
                _builder.AddTrusted(label.Name, label.Value);
            }
        }
    }
}
