using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>A wrong result of earlier releases, and so the only kind of difference that is allowed.</summary>
/// <param name="LastRelease">The last release with that result.</param>
/// <param name="WrongResult">What the program got.</param>
/// <param name="Correct">Returns the earlier outcome with only that fault corrected, or unchanged if the step cannot have it.</param>
internal sealed partial record Correction(string LastRelease, string WrongResult, Func<Difference, Outcome> Correct)
{
    /// <summary>In the order in which they are applied.</summary>
    public static IReadOnlyList<Correction> All { get; } =
    [
        new("0.4.0", "A property with a backing field or an inherited private setter was silently not read.", WithUnreadProperties),
        new("0.4.0", "21.1f was stored as 21.100000381469727.", WithDigitsOfFloats),
        new("0.4.0", "A record that was written through a base type silently lost its own properties.", WithPropertiesOfSubclass),
        new("0.4.0", "A stray value of another type hid the strings or Booleans of a field.", WithHiddenValues),
        new("0.4.0", "Where databases share their series, a deletion in one removed the rows of another.", WithoutForeignDeletion),
        new("0.5.0", "A complete result had advice about retention policies as a warning, which means that it is incomplete.", WithoutPolicyAdvice),
        new("0.5.0", "Without a logger, a rejected line was reported nowhere.", WithReportOfRejection),
        new("0.5.0", "A get-only property read an absent tag as null although it is not nullable, or as empty although it is.", WithAbsentTags),
    ];

    private static Outcome WithUnreadProperties(Difference step)
    {
        IEnumerable<Property> unread = step.Step.Reads is { } shape
            ? shape.All.Where(each => each.Access == Access.NamesakeField || (each.Access == Access.PrivateSetter && shape.Inherited.Contains(each)))
            : [];
        return WithLaterMatches(step, unread.Select(property => $" {property.Name}=[^;]*;"));
    }

    private static Outcome WithDigitsOfFloats(Difference step)
    {
        if (!step.Step.Traits.HasFlag(Traits.Float))
        {
            return step.Before;
        }

        var later = new Queue<string>(Number().Matches(step.After.Text).Select(match => match.Value));
        string text = Number().Replace(step.Before.Text, match => later.TryDequeue(out string? number) && IsClose(match.Value, number) ? number : match.Value);
        return step.Before with { Text = text };

        static bool IsClose(string before, string after) => before.Contains('.', StringComparison.Ordinal)
            && Math.Abs(double.Parse(before, CultureInfo.InvariantCulture) - double.Parse(after, CultureInfo.InvariantCulture)) < 1e-5;
    }

    // Any read may depend on the lost columns. The comparison with 0.5.0 still checks it exactly.
    private static Outcome WithPropertiesOfSubclass(Difference step)
    {
        bool reads = !step.Step.Changes || step.Step.Code.Contains(" INTO ", StringComparison.Ordinal);
        return reads && step.Step.Traits.HasFlag(Traits.BaseType) ? step.After : step.Before;
    }

    // Likewise for a read that no longer omits those values.
    private static Outcome WithHiddenValues(Difference step) =>
        step.Before.Messages.Except(step.After.Messages).Any(HiddenValues().IsMatch) ? step.After : step.Before;

    private static Outcome WithoutForeignDeletion(Difference step) =>
        step is { Step.Changes: true, After.Exception: not null } && SharedSeries().IsMatch(step.After.Text) ? step.After : step.Before;

    private static Outcome WithoutPolicyAdvice(Difference step) =>
        step.Before with { HasWarning = step.Before.HasWarning && !step.Before.Messages.All(PolicyAdvice().IsMatch) };

    private static Outcome WithReportOfRejection(Difference step) =>
        step.Step.Code.Contains(nameof(Session.IsRejectionReported), StringComparison.Ordinal) ? step.Before with { Text = $"{true}" } : step.Before;

    // Release 0.4.0 passed these tags to the constructor, and so had them right.
    private static Outcome WithAbsentTags(Difference step)
    {
        Property[] tags = step is { Upgrade.Release: "0.5.0", Step.Reads: { } shape } ? shape.With(Role.Tag) : [];
        return WithLaterMatches(step, tags.Where(tag => tag.Access is Access.NamesakeField or Access.Constructor).Select(tag => $" {tag.Name}=(null|\"\");"));
    }

    // Replaces each match in the earlier result with the corresponding one in the later result.
    private static Outcome WithLaterMatches(Difference step, IEnumerable<string> patterns)
    {
        string text = step.Before.Text;
        foreach (string pattern in patterns)
        {
            var later = new Queue<string>(Regex.Matches(step.After.Text, pattern).Select(match => match.Value));
            text = Regex.Replace(text, pattern, match => later.TryDequeue(out string? member) ? member : match.Value);
        }

        return step.Before with { Text = text };
    }

    [GeneratedRegex("so its .*(string|boolean).* values are left out")]
    private static partial Regex HiddenValues();

    [GeneratedRegex("databases share their series")]
    private static partial Regex SharedSeries();

    [GeneratedRegex("written to the undeclared retention policy|is not declared: the result covers|read the same points|, and has been created$")]
    private static partial Regex PolicyAdvice();

    [GeneratedRegex(@"-?[0-9]+(\.[0-9]+)?(E[+-][0-9]+)?")]
    private static partial Regex Number();
}
