using System.Globalization;

namespace Tsdb.Growth;

/// <summary>A section of rows.txt: steps that share servers and a size.</summary>
internal sealed record Scene(string Name, int Size, List<Step> Steps)
{
    public static List<Scene> Parse(IEnumerable<string> lines)
    {
        List<Scene> scenes = [];
        foreach (string line in string.Join('\n', lines).Replace("\n    ", "", StringComparison.Ordinal).Split('\n'))
        {
            switch (line.Split(' '))
            {
                case ["" or "#" or "unsized", ..]:
                    break;
                case ["scene", var name, var size]:
                    scenes.Add(new Scene(name, int.Parse(size, CultureInfo.InvariantCulture), []));
                    break;
                default:
                    scenes[^1].Steps.Add(new Step(line));
                    break;
            }
        }

        return scenes;
    }
}
