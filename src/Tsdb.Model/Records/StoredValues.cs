using System.Globalization;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Converts single values as records store them, so that parameters and filters match what was written.</summary>
internal static class StoredValues
{
    /// <summary>Returns a value as a field stores it.</summary>
    /// <param name="value">The value; null results in null.</param>
    /// <param name="name">What an error calls the value, such as <c>$room</c>.</param>
    /// <param name="property">The property that the value is compared with, if it is known.</param>
    /// <exception cref="ArgumentException">The value cannot be stored.</exception>
    public static FieldValue Field(object? value, string name, RecordProperty? property = null) => value switch
    {
        null => default,
        string text => FieldValue.From(text),
        bool flag => FieldValue.From(flag),
        ulong number => FieldValue.From(number),
        int or long => FieldValue.From(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        float or double when Convert.ToDouble(value, CultureInfo.InvariantCulture) is var number && double.IsFinite(number) => FieldValue.From(number),
        _ => throw new ArgumentException($"The value of {property?.ToString() ?? name} cannot be stored."),
    };

    /// <summary>Returns a value as a tag stores it, which is empty for null; see <see cref="Field"/>.</summary>
    public static string Tag(object? value, string name, RecordProperty? property = null) => Field(value, name, property).ToString();
}
