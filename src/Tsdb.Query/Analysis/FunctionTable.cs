using System.Collections.Frozen;
using Tsdb.Query.Functions;
using Tsdb.Query.Functions.Absence;
using Tsdb.Query.Functions.Calendar;
using Tsdb.Query.Functions.Histograms;
using Tsdb.Query.Functions.Info;
using Tsdb.Query.Functions.Mathematics;
using Tsdb.Query.Functions.OverTime;
using Tsdb.Query.Functions.Rates;
using Tsdb.Query.Functions.Relabeling;
using Tsdb.Query.Functions.Scalars;
using Tsdb.Query.Functions.Sorting;
using Tsdb.Query.Functions.Trends;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>All functions of PromQL (Prometheus 3.14, experimental ones included) by their names.</summary>
internal static class FunctionTable
{
    private static readonly FrozenDictionary<string, Function> Functions = ((Function[])
    [
        .. RateFunctions.All, .. TrendFunctions.All, .. SummaryFunctions.All, .. PickingFunctions.All, .. AbsenceFunctions.All,
        .. RoundingFunctions.All, .. ClampFunctions.All, .. PowerFunctions.All, .. TrigonometricFunctions.All, .. HyperbolicFunctions.All,
        .. CalendarFunctions.All, .. TimestampFunctions.All, .. ScalarFunctions.All, .. HistogramFunctions.All,
        .. SortFunctions.All, .. LabelFunctions.All, .. InfoFunctions.All,
    ]).ToFrozenDictionary(static function => function.Name, StringComparer.Ordinal);

    /// <summary>All functions, in no order.</summary>
    public static IReadOnlyCollection<FunctionSignature> All { get; } = [.. Functions.Values.Select(static function => function.Signature)];

    /// <summary>The signature of a function; null for an unknown function.</summary>
    public static FunctionSignature? Find(string name) => Functions.GetValueOrDefault(name)?.Signature;

    /// <summary>The sorted names of the range functions that support a modifier.</summary>
    internal static IEnumerable<string> NamesSupporting(RangeEdges modifier) =>
        from function in Functions.Values.OfType<SeriesFunction>()
        where function.Modifiers.Contains(modifier)
        orderby function.Name
        select function.Name;

    /// <summary>The function of a call that has passed analysis.</summary>
    internal static Function Of(Call call) => Functions[call.Function];
}
