using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts Grafana's colors: names such as semi-dark-red, and CSS.</summary>
internal static partial class GrafanaColors
{
    /// <summary>Returns the color of a series. It stays exact, because a graph may have many of one hue.</summary>
    public static string? Exact(JsonElement color) =>
        color.Text() is not { } text ? null : RgbOf(text) is var (red, green, blue) ? $"#{red:x2}{green:x2}{blue:x2}" : NameOf(text);

    /// <summary>Returns the nearest named color, which is legible as text in both themes.</summary>
    public static string? Named(JsonElement color) => color.Text() is not { } text ? null : RgbOf(text) is { } rgb ? NameOf(rgb) : NameOf(text);

    private static string NameOf(string text) => Array.Find(DashboardRules.Colors, name => text.EndsWith(name, StringComparison.OrdinalIgnoreCase)) ?? "text";

    private static string NameOf((byte Red, byte Green, byte Blue) rgb)
    {
        var color = System.Drawing.Color.FromArgb(rgb.Red, rgb.Green, rgb.Blue);
        return color.GetSaturation() < 0.15 ? "text" : color.GetHue() switch
        {
            < 15 or >= 335 => "red",
            < 38 => "orange",
            < 70 => "yellow",
            < 170 => "green",
            < 255 => "blue",
            _ => "purple",
        };
    }

    private static (byte Red, byte Green, byte Blue)? RgbOf(string text)
    {
        Match match = Css().Match(text);
        byte[] parts =
        [
            .. match.Groups["hex"].Captures.Select(part => Convert.ToByte(part.Length == 1 ? part.Value + part.Value : part.Value, 16)),
            .. match.Groups["decimal"].Captures.Select(part => byte.CreateSaturating(int.Parse(part.ValueSpan, CultureInfo.InvariantCulture))),
        ];
        return parts is [var red, var green, var blue] ? (red, green, blue) : null;
    }

    [GeneratedRegex(@"^(#(?<hex>[0-9a-fA-F]{2}){3}|#(?<hex>[0-9a-fA-F]){3}$|rgba?\(( *(?<decimal>[0-9]{1,3}) *[,)]){3})", RegexOptions.ExplicitCapture)]
    private static partial Regex Css();
}
