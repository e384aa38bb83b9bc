using System.Buffers;
using System.Globalization;
using System.Text;
using Tsdb.Model.Matching;

namespace Tsdb.Query.Functions.Relabeling;

/// <summary>
/// A replacement template with the syntax of Go's <c>Regexp.Expand</c>: <c>$name</c> and <c>${name}</c> refer to a capture group, and <c>$$</c> is a literal
/// dollar sign. Immutable.
/// </summary>
/// <remarks>
/// A name is the longest run of letters, digits and underscores, so <c>$1x</c> refers to the group "1x". An unknown group expands to nothing. A dollar sign
/// before any other character is literal.
/// </remarks>
internal sealed class GroupTemplate
{
    private readonly List<(byte[] Literal, int[] Groups)> _parts = []; // a literal, followed by the value of the first of these groups that matched
    private readonly StringBuilder _text = new();

    /// <summary>Parses a template, resolving group names against an expression.</summary>
    public GroupTemplate(string template, CapturingPattern pattern)
    {
        ReadOnlySpan<char> rest = template;
        while (!rest.IsEmpty)
        {
            int dollar = rest.IndexOf('$');
            if (dollar < 0)
            {
                break;
            }

            _text.Append(rest[..dollar]);
            rest = rest[(dollar + 1)..];
            if (rest.StartsWith("$"))
            {
                _text.Append('$');
                rest = rest[1..];
            }
            else if (TryTakeName(ref rest, out ReadOnlySpan<char> name))
            {
                EndPart(GroupsOf(name.ToString(), pattern));
            }
            else
            {
                _text.Append('$');
            }
        }

        _text.Append(rest);
        EndPart([]);
    }

    /// <summary>Expands the template as UTF-8. A group that did not participate is (-1, -1) and expands to nothing.</summary>
    public void Fill(ReadOnlySpan<byte> value, ReadOnlySpan<(int Start, int End)> groups, IBufferWriter<byte> filled)
    {
        foreach ((byte[] literal, int[] candidates) in _parts)
        {
            filled.Write(literal);
            foreach (int group in candidates)
            {
                (int start, int end) = groups[group];
                if (start >= 0)
                {
                    filled.Write(value[start..end]);
                    break;
                }
            }
        }
    }

    // A number with 9 or more digits or a leading zero is treated as a name.
    private static int[] GroupsOf(string name, CapturingPattern pattern)
    {
        bool isNumber = name.Length < 9 && name.All(char.IsAsciiDigit) && (name[0] != '0' || name.Length == 1);
        if (!isNumber)
        {
            return [.. pattern.GroupsNamed(name)];
        }

        int group = int.Parse(name, CultureInfo.InvariantCulture);
        return group <= pattern.GroupCount ? [group] : [];
    }

    private static bool TryTakeName(ref ReadOnlySpan<char> rest, out ReadOnlySpan<char> name)
    {
        bool isBraced = rest.StartsWith("{");
        ReadOnlySpan<char> from = isBraced ? rest[1..] : rest;
        int length = 0;
        while (length < from.Length && (char.IsLetterOrDigit(from[length]) || from[length] == '_'))
        {
            length++;
        }

        name = from[..length];
        if (length == 0 || (isBraced && (length == from.Length || from[length] != '}')))
        {
            return false;
        }

        rest = from[(isBraced ? length + 1 : length)..];
        return true;
    }

    private void EndPart(int[] groups)
    {
        _parts.Add((Encoding.UTF8.GetBytes(_text.ToString()), groups));
        _text.Clear();
    }
}
