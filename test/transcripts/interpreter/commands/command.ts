/** The interface of a transcript command, which acts on the scene and prints the result. */
import type { Scene } from '../scene.js';
import type { Directive } from '../script.js';

export type Command = (scene: Scene, directive: Directive) => void;

export type Commands = Readonly<Record<string, Command>>;
