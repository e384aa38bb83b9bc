using System.ComponentModel;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>The public API is what the manual shows, and what that needs.</summary>
public sealed partial class PublicApiTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly string[] PackagesForUsers = ["Embedded", "Client", "AspNetCore", "Aspire.Hosting", "Rules"];

    private static Type[] PublicTypes { get; } =
    [
        .. from api in Directory.GetDirectories(Path.Combine(RepositoryPaths.Root, "src"))
           where File.Exists(Path.Combine(api, "PublicAPI.Shipped.txt"))
           from type in Assembly.Load(Path.GetFileName(api)).ExportedTypes
           select type,
    ];

    [Test]
    public void PublicTypes_AreInTheManual_OrNeededByOneThatIs()
    {
        HashSet<string> words = [.. Pages().SelectMany(page => Code().Matches(File.ReadAllText(page))).SelectMany(code => Word().Matches(code.Value))
            .Select(word => word.Value)];
        var reached = new HashSet<Type>();
        Array.ForEach(Array.FindAll(PublicTypes, type => NamesOf(type).Any(words.Contains)), Reach);

        Assert.That(PublicTypes, Has.Member(typeof(ITsdb)));
        Assert.That(PublicTypes.Except(reached), Is.Empty, "Make these types internal, or show them in the manual.");

        void Reach(Type type)
        {
            if (reached.Add(type))
            {
                Array.ForEach([.. NeedsOf(type)], Reach);
            }
        }
    }

    [Test]
    public void PublicTypes_AreHiddenFromEditors_OnlyIfGeneratedCodeNeedsThem() => Assert.That(
        PublicTypes.Where(type => type.GetCustomAttribute<EditorBrowsableAttribute>() is { State: EditorBrowsableState.Never }),
        Is.Not.Empty.And.All.Matches<Type>(typeof(JsonConverter).IsAssignableFrom));

    private static IEnumerable<string> Pages() =>
        ((string[])["dotnet", "using", "operating"]).SelectMany(part => Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "docs", part), "*.md"))
            .Where(page => Path.GetFileName(page) != "upgrading.md") // it names what is gone
            .Concat(PackagesForUsers.Select(package => Path.Combine(RepositoryPaths.Root, "src", $"Tsdb.{package}", "README.md")));

    // Programs name an attribute without its suffix, and a class of extensions by its methods.
    private static IEnumerable<string> NamesOf(Type type) => type switch
    {
        _ when type.IsAssignableTo(typeof(Attribute)) => [type.Name[..^nameof(Attribute).Length]],
        _ when type.Name.EndsWith("Extensions", StringComparison.Ordinal) => type.GetMethods(Declared).Select(method => method.Name),
        _ => [type.Name.Split('`')[0]],
    };

    private static IEnumerable<Type> NeedsOf(Type type)
    {
        IEnumerable<Type?> parts = [type.GetElementType(), .. type.GenericTypeArguments, type.IsGenericType ? type.GetGenericTypeDefinition() : null];
        if (!PublicTypes.Contains(type))
        {
            return parts.OfType<Type>();
        }

        IEnumerable<MethodBase> methods = [.. type.GetMethods(Declared), .. type.GetConstructors()];
        IEnumerable<MemberInfo> serialized = [type, .. type.GetProperties(Declared)];
        return parts.Append(type.BaseType).Concat(serialized.Select(member => member.GetCustomAttribute<JsonConverterAttribute>()?.ConverterType))
            .Concat(methods.SelectMany(method => method.GetParameters()).Select(parameter => parameter.ParameterType))
            .Concat(methods.OfType<MethodInfo>().Select(method => method.ReturnType)).OfType<Type>();
    }

    [GeneratedRegex(@"```(cs|csharp)\n.*?```|`[^`\n]+`", RegexOptions.Singleline)]
    private static partial Regex Code();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();
}
