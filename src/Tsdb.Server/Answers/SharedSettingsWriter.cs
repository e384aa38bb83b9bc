using Tsdb.Server.Json;

namespace Tsdb.Server.Answers;

/// <summary>Writes cluster-wide settings as a JSON object that maps each key to a list of values.</summary>
internal static class SharedSettingsWriter
{
    public static void Write(JsonOutput output, IEnumerable<(string Key, IReadOnlyList<string> Values)> settings)
    {
        output.Raw("{"u8);
        foreach ((int i, (string key, IReadOnlyList<string> values)) in settings.Index())
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            output.Text(key);
            output.Raw(":["u8);
            foreach ((int j, string value) in values.Index())
            {
                output.Raw(j == 0 ? ""u8 : ","u8);
                output.Text(value);
            }

            output.Raw("]"u8);
        }

        output.Raw("}"u8);
    }
}
