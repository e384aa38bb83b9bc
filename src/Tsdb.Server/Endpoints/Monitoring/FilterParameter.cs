using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Silences;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>The parameter <c>filter</c> of Alertmanager's API.</summary>
internal static class FilterParameter
{
    public const string Name = "filter";

    /// <exception cref="RequestException">A matcher is invalid.</exception>
    public static LabelMatcher[] Read(RequestParameters parameters)
    {
        try
        {
            return [.. parameters.All(Name).SelectMany(AlertMatchers.Parse)];
        }
        catch (FormatException error)
        {
            throw RequestException.InvalidParameter(Name, error.Message);
        }
    }
}
