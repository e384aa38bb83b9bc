using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.PromQl;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Embedded.Charts.Statements;

namespace Tsdb.Embedded.Charts;

/// <summary>Computes what a query shows, for the web UI and for the alerts that watch its charts. It blocks the calling thread.</summary>
internal static class ChartEngine
{
    public static Chart Compute(ChartContext context, ChartRequest request)
    {
        request = VariableOptions.Resolve(context, request);
        Chart chart = request.Language switch
        {
            ChartLanguage.Sql => new SqlChart(context, request).Compute(),
            ChartLanguage.InfluxQL => new InfluxQLChart(context, request).Compute(),
            _ => new PromQlChart(context, request).Compute(),
        };
        return request.WantsAges && chart.Series.Any(series => series is { Latest: null, Figures.IsEmpty: false })
            ? throw new Query.Errors.QueryExecutionException("this query does not show when a series last had a row: select rows of one table, or group them")
            : chart;
    }

    /// <summary>Returns a query with the values of its variables. SQL takes them as parameters, and stays as it is.</summary>
    public static string WithVariables(ChartRequest request) => request.Language switch
    {
        ChartLanguage.Sql => request.Query,
        ChartLanguage.InfluxQL => InfluxQLText.WithVariables(request.Query, new Substitution(request.Variables)),
        _ => PromQlText.WithVariables(request.Query, new Substitution(request.Variables)),
    };

    /// <summary>Like <see cref="WithVariables"/>, and with the values of its macros too.</summary>
    public static string WithMacros(ChartContext context, ChartRequest request) => request.Language switch
    {
        ChartLanguage.Sql => request.Query,
        ChartLanguage.InfluxQL => InfluxQLText.WithMacros(WithVariables(request), request.Period, bindsInterval: false).Text,
        _ => new PromQlChart(context, request).Query.Text,
    };
}
