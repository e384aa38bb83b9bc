using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Ingest;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>The parameters of an API request, from its form and its URL. The form takes precedence, as in Prometheus.</summary>
internal sealed partial class RequestParameters
{
    private readonly IQueryCollection _query;
    private readonly IFormCollection? _form;

    private RequestParameters(IQueryCollection query, IFormCollection? form)
    {
        _query = query;
        _form = form;
    }

    /// <summary>The names of all parameters the request has.</summary>
    public IEnumerable<string> Names => _form is null ? _query.Keys : _query.Keys.Concat(_form.Keys);

    /// <summary>Reads a request's parameters, those in its body included, whatever its method.</summary>
    /// <exception cref="RequestException">The body is not a form.</exception>
    /// <exception cref="RequestTooLargeException">The form is larger than the setting allows.</exception>
    public static async ValueTask<RequestParameters> ReadAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: false })
        {
            return new RequestParameters(context.Request.Query, null);
        }

        long limitBytes = context.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize ?? long.MaxValue;
        RequestBody.CheckDeclaredLength(context, limitBytes, HttpSettings.MaxRequestBytes);
        try
        {
            return WithBody(context, await FormBody.ReadAsync(context));
        }
        catch (BadHttpRequestException error) when (error.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            throw new RequestTooLargeException(limitBytes, HttpSettings.MaxRequestBytes.Key);
        }
    }

    /// <summary>Adds the parameters that were read from a request's body.</summary>
    /// <exception cref="RequestException">One of them must be in the URL, or is not supported.</exception>
    public static RequestParameters WithBody(HttpContext context, IFormCollection? fields)
    {
        var parameters = new RequestParameters(context.Request.Query, fields);
        context.Features.Set(parameters);
        DataParameters.Check(context, fields ?? FormCollection.Empty);
        return context.Features.Get<UrlOnlyParameter>() is { } urlOnly && fields?.ContainsKey(urlOnly.Name) == true
            ? throw RequestException.InvalidParameter(urlOnly.Name, "must be in the URL, not in the body")
            : parameters;
    }

    /// <summary>Returns the parameters of the URL, and those of the form if it was read.</summary>
    public static RequestParameters Of(HttpContext context) => context.Features.Get<RequestParameters>() ?? new(context.Request.Query, null);

    /// <summary>Formats the parameters as <c>name=value</c> for logging. Includes the form if it was read, and omits secrets.</summary>
    public static IEnumerable<string> Describe(HttpContext context)
    {
        RequestParameters parameters = Of(context);
        return from name in parameters.Names.Distinct() where !IsSecret(name) select $"{name}={WithoutPasswords(string.Join(',', parameters.All(name)))}";
    }

    /// <summary>Returns true if a parameter may contain a token, as InfluxDB 1 clients send it, and must not be shown or logged.</summary>
    public static bool IsSecret(string name) => name is "p" or "P";

    /// <summary>Hides the passwords in InfluxQL. Its statements for users are rejected, but setup scripts send them with real passwords.</summary>
    public static string WithoutPasswords(string text) => Password().Replace(text, "$1[redacted]");

    /// <summary>A parameter's value; null when it is missing or empty.</summary>
    public string? Find(string name)
    {
        StringValues values = _form is not null && _form[name] is { Count: > 0 } inForm ? inForm : _query[name];
        return values.Count > 0 && values[0] is { Length: > 0 } first ? first : null;
    }

    /// <summary>Every value of a parameter that may be repeated.</summary>
    public IReadOnlyList<string> All(string name)
    {
        StringValues all = StringValues.Concat(_form is null ? default : _form[name], _query[name]);
        return [.. all.Select(value => value ?? "")];
    }

    /// <summary>Returns a required parameter.</summary>
    public string Text(string name) => Find(name) ?? throw RequestException.InvalidParameter(name, "it is missing or empty");

    /// <summary>Returns a time in milliseconds, or <paramref name="defaultMs"/> if the parameter is absent.</summary>
    public long Time(string name, long defaultMs) => Find(name) is { } text ? ParseTime(name, text) : defaultMs;

    /// <summary>Returns a required time in milliseconds.</summary>
    public long Time(string name) => ParseTime(name, Find(name) ?? "");

    /// <summary>Returns a duration; null if the parameter is absent.</summary>
    public TimeSpan? Duration(string name) => Find(name) is { } text ? ParseDuration(name, text) : null;

    /// <summary>Returns a required duration.</summary>
    public TimeSpan RequiredDuration(string name) => ParseDuration(name, Find(name) ?? "");

    /// <summary>Returns a Boolean; false if the parameter is absent.</summary>
    public bool Flag(string name) => Find(name) switch
    {
        null or "false" or "0" => false,
        "true" or "1" => true,
        string other => throw RequestException.InvalidParameter(name, $"expected true or false, got \"{other}\""),
    };

    /// <summary>The result limit; <see cref="int.MaxValue"/> if it is missing or 0.</summary>
    public int Limit()
    {
        if (Find("limit") is not { } text)
        {
            return int.MaxValue;
        }

        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int limit) && limit >= 0
            ? (limit == 0 ? int.MaxValue : limit)
            : throw RequestException.InvalidParameter("limit", "limit must be a non-negative number");
    }

    private static long ParseTime(string name, string text) => RequestTime.TryParse(text, out long milliseconds)
        ? milliseconds
        : throw RequestException.InvalidParameter(name, $"cannot parse \"{text}\" to a valid timestamp");

    private static TimeSpan ParseDuration(string name, string text) => RequestTime.TryParseDuration(text, out TimeSpan duration, out bool overflows)
        ? duration
        : throw RequestException.InvalidParameter(
            name, $"cannot parse \"{text}\" to a valid duration" + (overflows ? ". It overflows int64" : ""));

    [GeneratedRegex(@"((?:WITH\s+PASSWORD|PASSWORD\s+FOR\s[^=]{1,200}=)\s*)'(?:[^'\\]|\\.)*'", RegexOptions.IgnoreCase)]
    private static partial Regex Password();
}
