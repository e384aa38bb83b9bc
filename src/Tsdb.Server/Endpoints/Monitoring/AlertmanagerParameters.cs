using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Silences;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>Reads the parameters that the lists of Alertmanager's API share.</summary>
internal static class AlertmanagerParameters
{
    public const string Filter = "filter";
    public const string Receiver = "receiver";

    /// <exception cref="RequestException">A matcher is invalid.</exception>
    public static LabelMatcher[] ReadFilter(RequestParameters parameters)
    {
        try
        {
            return [.. parameters.All(Filter).SelectMany(AlertMatchers.Parse)];
        }
        catch (FormatException error)
        {
            throw RequestException.InvalidParameter(Filter, error.Message);
        }
    }

    /// <exception cref="RequestException">The regular expression is invalid.</exception>
    public static LabelMatcher? ReadReceiver(RequestParameters parameters)
    {
        try
        {
            return parameters.Find(Receiver) is { } pattern ? AlertMatchers.Create(Receiver, pattern, isRegex: true, isEqual: true) : null;
        }
        catch (FormatException error)
        {
            throw RequestException.InvalidParameter(Receiver, error.Message);
        }
    }

    /// <summary>Returns false if a state is excluded, as with <c>expired=false</c>.</summary>
    public static bool Includes(RequestParameters parameters, string state) => parameters.Find(state) is null || parameters.Flag(state);
}
