using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Tsdb;

/// <summary>Creates the parameters of InfluxQL or SQL from an object such as <c>new { room }</c>.</summary>
public static class TsdbParameters
{
    internal const string TrimWarning = "Trimming may remove the properties of the parameters. Pass TsdbParameters.From(parameters) instead.";

    /// <summary>Returns the public properties of <typeparamref name="T"/>, or the entries of a dictionary. It works with trimming and Native AOT.</summary>
    /// <exception cref="ArgumentException">The object has no named values.</exception>
    public static IReadOnlyDictionary<string, object> From<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(T parameters)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        return Read(parameters, typeof(T));
    }

    [RequiresUnreferencedCode(TrimWarning)]
    internal static IReadOnlyDictionary<string, object> FromObject(object parameters)
    {
        ArgumentNullException.ThrowIfNull(parameters);
        return Read(parameters, parameters.GetType());
    }

    private static Dictionary<string, object> Read(object parameters, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] Type type)
    {
        PropertyInfo[] properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance);
        return parameters switch
        {
            IEnumerable<KeyValuePair<string, object>> pairs => pairs.ToDictionary(),
            IDictionary entries => entries.Keys.Cast<object>().ToDictionary(key => $"{key}", key => entries[key]!),

            // Only the type of new { } is anonymous and not generic, so trimming has removed nothing from it.
            _ when type is { IsGenericType: false, Namespace: null } && type.Name.Contains("AnonymousType", StringComparison.Ordinal) => [],

            // A database name or a token in this position also compiles, and has properties.
            not (IEnumerable or CancellationToken) when properties.Length > 0 => properties
                .Where(property => property.GetMethod is { IsPublic: true } && property.GetIndexParameters() is [])
                .ToDictionary(property => property.Name, property => property.GetValue(parameters)!),
            _ => throw new ArgumentException(
                $"The parameters must be a dictionary or have properties, as new {{ room }} does, but their type is {type.Name}. " +
                "In a trimmed application, pass TsdbParameters.From(new { room }).",
                nameof(parameters)),
        };
    }
}
